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
            cell.AddLinked(MaskKind.NewKey, symbol, value);
            return cell.Build(use.Field);
        }

        foreach (var (text, isKey) in use.Run.Keys.Split(value))
        {
            if (isKey)
            {
                cell.AddLinked(MaskKind.NewKey, text, text);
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
            cell.AddUnlinked(MaskKind.WholeValue, use.Field.Value ?? "", DescribeUnusualChange(use));
            return cell.Build(use.Field);
        }

        if (Precision == MaskPrecision.Values || use.Field.Value is null || use.Run.Keys.FindDeclared(use.Row, use.Field) is not null)
        {
            return MaskKeys(use);
        }

        var parts = Variation.Split(use);
        parts.ForEach(part => Add(part, use.Run.Result, cell));
        if (parts.TrueForAll(Variation.IsStable))
        {
            return cell.Build(use.Field);
        }

        var change = DescribeChange(use);
        cell.AddLiteral(change.Length > 0 ? change : DescribeUnusualChange(use));
        return cell.Build(use.Field) with { KeepsChange = change.Length > 0 };
    }

    /// <summary>Returns whether the controls have the same values under a mask.</summary>
    public static bool Agree(List<FieldSeries> samples, Func<FieldUse, MaskedCell?> mask)
    {
        return samples.TrueForAll(series => !series.FindVarying(ListTexts).Any());

        IEnumerable<string> ListTexts(FieldUse use) => mask(use) is { } cell ? [cell.Text] : [];
    }

    private void Add(ValuePart part, RunResult run, CellBuilder cell)
    {
        if (part.Shape == PartShape.Key)
        {
            cell.AddLinked(MaskKind.NewKey, part.Text, part.Text);
        }
        else if (part.Shape == PartShape.Signature)
        {
            cell.AddUnlinked(MaskKind.Signature, part.Text);
        }
        else if (Variation.IsStable(part))
        {
            cell.AddLiteral(part.Text);
        }
        else if (part.Shape == PartShape.Revision)
        {
            cell.AddLinked(MaskKind.Revision, part.Text, part.Text);
        }
        else if (part.Shape != PartShape.Time || IsRandomNumber(part.Text))
        {
            AddWord(part, cell);
        }
        else if (KeepsDistances || (Variation.HasTimes && Variation.Distances.IsFar(ClockTime.Parse(part.Text)!.Value, run)))
        {
            cell.AddUnlinked(MaskKind.Time, part.Text, $"({Variation.Distances.Describe(ClockTime.Parse(part.Text)!.Value, run)})");
        }
        else
        {
            cell.AddUnlinked(MaskKind.VaryingPart, part.Text);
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
            cell.AddLinked(MaskKind.Identifier, Guid.TryParse(core, out var id) ? $"{id}" : core, core);
        }
        else if (Variation.IsCounter)
        {
            cell.AddLinked(MaskKind.Identifier, $"{CounterScope} {core}", core);
        }
        else
        {
            cell.AddUnlinked(MaskKind.VaryingPart, core);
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

        if (Variation.ShiftsTimes && FieldVariation.FindShift(use) is { } seconds)
        {
            return seconds.ToString(" changed by +0 s; changed by -0 s", CultureInfo.InvariantCulture);
        }

        var (before, after) = (use.Before?.GetValue(use.Field.Name), use.Field.Value);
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

    /// <summary>A time in whole seconds is written in every run, but changes only in some.</summary>
    private string DescribeUnusualChange(FieldUse use)
    {
        var isChanged = Variation.IsNeverChanged && use.Before?.Has(use.Field) == false;
        return isChanged && !Variation.HasTimes ? " changed" : "";
    }

    /// <summary>The limit keeps the difference of two numbers from overflowing.</summary>
    private static decimal? ParseNumber(string? text)
    {
        var isNumber = decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number);
        return isNumber && Math.Abs(number) < decimal.MaxValue / 2 ? number : null;
    }
}
