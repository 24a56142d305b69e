using System.Globalization;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>How much of a varying column is still compared, from most to least.</summary>
internal enum MaskPrecision
{
    /// <summary>The stable parts, the distances of times from the run, and by how much a number has changed.</summary>
    ChangesAndDistances,

    /// <summary>The stable parts, and by how much a number or a time has changed.</summary>
    ChangesOfTimes,

    /// <summary>The stable parts, and by how much a number has changed.</summary>
    Changes,

    /// <summary>The stable parts, and the distances of times from the run.</summary>
    Distances,

    /// <summary>The stable parts.</summary>
    Parts,

    /// <summary>The values that are stable as a whole.</summary>
    Values,

    Nothing,
}

/// <summary>Masks the values of one column that varies between controls.</summary>
/// <param name="Variation">What the controls show about it.</param>
/// <param name="Precision">How much of it is compared.</param>
internal sealed record FieldMask(FieldVariation Variation, MaskPrecision Precision)
{
    /// <summary>Is equal for the counters that share their numbers. The number 38 of two other counters is no reference.</summary>
    public string CounterScope { get; init; } = "";

    private bool KeepsDistances => Precision is MaskPrecision.ChangesAndDistances or MaskPrecision.Distances;

    /// <summary>Returns the most precise mask under which the controls agree; null when they agree without one.</summary>
    public static FieldMask? Learn(List<FieldSeries> samples)
    {
        if (Agree(samples, MaskKeys))
        {
            return null;
        }

        var variation = new FieldVariation(samples);
        return Enum.GetValues<MaskPrecision>().Select(precision => new FieldMask(variation, precision))
            .First(mask => Agree(samples, mask.Apply));
    }

    /// <summary>Masks only the new keys, as in a column that does not vary.</summary>
    public static MaskedCell MaskKeys(FieldUse use)
    {
        if (use.Field.Value is not { } value)
        {
            return new MaskedCell(use.Field, MaskedCell.Null, [], []);
        }

        var cell = new CellBuilder();
        if (use.Run.Keys.FindDeclared(use.Row, use.Field) is { } symbol)
        {
            cell.AddLinked(MaskKind.NewKey, symbol);
            return cell.Build(use.Field);
        }

        foreach (var (text, isKey) in use.Run.Keys.Split(value))
        {
            if (isKey)
            {
                cell.AddLinked(MaskKind.NewKey, text);
            }
            else
            {
                cell.AddLiteral(text);
            }
        }

        return cell.Build(use.Field);
    }

    /// <returns>Null when the field is left out.</returns>
    public MaskedCell? Apply(FieldUse use)
    {
        if (Precision == MaskPrecision.Nothing)
        {
            return null;
        }

        var cell = new CellBuilder();
        if (Precision == MaskPrecision.Values && !Variation.IsStable(use.Field.Value))
        {
            cell.AddUnlinked(MaskKind.WholeValue);
            return cell.Build(use.Field);
        }

        if (Precision == MaskPrecision.Values || use.Field.Value is null || use.Run.Keys.FindDeclared(use.Row, use.Field) is not null)
        {
            return MaskKeys(use);
        }

        var parts = ValuePart.Split(use.Field.Value, use.Run.Keys);
        parts.ForEach(part => Add(part, use.Run.Result, cell));
        if (!parts.TrueForAll(Variation.IsStable))
        {
            cell.AddLiteral(DescribeChange(use));
        }

        return cell.Build(use.Field);
    }

    private static bool Agree(List<FieldSeries> samples, Func<FieldUse, MaskedCell?> mask)
    {
        return samples.TrueForAll(series => !series.FindVarying(ListTexts).Any());

        IEnumerable<(string, string)> ListTexts(FieldUse use) => mask(use) is { } cell ? [(cell.Name, cell.Text)] : [];
    }

    private void Add(ValuePart part, RunResult run, CellBuilder cell)
    {
        if (part.Shape == PartShape.Key)
        {
            cell.AddLinked(MaskKind.NewKey, part.Text);
        }
        else if (part.Shape == PartShape.Signature)
        {
            cell.AddUnlinked(MaskKind.VaryingPart);
        }
        else if (Variation.IsStable(part))
        {
            cell.AddLiteral(part.Text);
        }
        else if (part.Shape != PartShape.Time || IsRandomNumber(part.Text))
        {
            AddWord(part, cell);
        }
        else if (KeepsDistances)
        {
            cell.AddUnlinked(MaskKind.Time, $"({Variation.Distances.Describe(ClockTime.Parse(part.Text)!.Value, run)})");
        }
        else
        {
            cell.AddUnlinked(MaskKind.VaryingPart);
        }
    }

    private bool IsRandomNumber(string text) => Variation.MayBeRandomNumber(text) && !(KeepsDistances && Variation.HasTimes);

    private void AddWord(ValuePart word, CellBuilder cell)
    {
        var (prefix, core, suffix) = Variation.Trim(word);
        cell.AddLiteral(prefix);
        if (Variation.IsDefault(core))
        {
            cell.AddLiteral(core);
        }
        else if (Variation.IsIdentifier(core))
        {
            cell.AddLinked(MaskKind.Identifier, Guid.TryParse(core, out var id) ? $"{id}" : core);
        }
        else if (Variation.IsCounter)
        {
            cell.AddLinked(MaskKind.Identifier, $"{CounterScope} {core}");
        }
        else
        {
            cell.AddUnlinked(MaskKind.VaryingPart);
        }

        cell.AddLiteral(suffix);
    }

    /// <summary>A masked value of a changed record keeps whether it was written, and a number by how much it has changed.</summary>
    private string DescribeChange(FieldUse use)
    {
        if (Precision > MaskPrecision.Changes || use.Row.Kind != RowKind.Added)
        {
            return "";
        }

        var (before, after) = (use.Run.GetCounterpartValue(use.Row, use.Field.Name), use.Field.Value);
        if (ClockTime.Parse(after) is { } time && ClockTime.Parse(before) is { } earlier && !IsRandomNumber(after!))
        {
            if (before == after && (Variation.HasOnlyPreciseTimes || ClockTime.IsPrecise(time)))
            {
                return " unchanged";
            }

            if ((time - earlier).Duration() <= ClockDistances.Resolution)
            {
                return "";
            }

            if (Precision == MaskPrecision.ChangesOfTimes && ParseNumber(after) is null)
            {
                return $" changed by {ClockDistances.Format(time - earlier)}";
            }
        }

        if (ParseNumber(before) is { } old && ParseNumber(after) is { } current && !Variation.MayBeRandomWord(after!))
        {
            return (current - old).ToString(" changed by +0.##########; changed by -0.##########; unchanged", CultureInfo.InvariantCulture);
        }

        return "";
    }

    /// <summary>The limit keeps the difference of two numbers from overflowing.</summary>
    private static decimal? ParseNumber(string? text)
    {
        var isNumber = decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number);
        return isNumber && Math.Abs(number) < decimal.MaxValue / 2 ? number : null;
    }
}
