using System.Globalization;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>What the controls show about a column that varies: which of its parts stay the same, and how the others behave.</summary>
internal sealed class FieldVariation
{
    /// <summary>Two random words of this length are not equal by chance.</summary>
    public const int MinIdentifierLength = 5;

    /// <summary>A random number is a digit or two shorter now and then, and a duration longer, so the controls decide for these.</summary>
    private const int MinDoubtfulDigits = 3;
    private const int MaxDoubtfulDigits = 7;

    /// <summary>Random numbers with so many digits can look like a Unix time.</summary>
    private const int MinDigitsNearTime = 9;

    /// <summary>Generated words of this length are ids, tokens or hashes, whose length hardly varies.</summary>
    private const int MinTokenLength = 16;

    private readonly HashSet<(Feature Feature, string Text)> _stable = [];
    private readonly ValueDecoder _decoder;
    private readonly int _longestRepetition;
    private readonly int _shortestGenerated;

    /// <summary>The numbers of digits that the generated whole numbers have.</summary>
    private readonly SortedSet<int> _digitCounts;

    /// <summary>The lengths of the generated words that are no numbers.</summary>
    private readonly HashSet<int> _wordLengths;

    public FieldVariation(List<FieldSeries> samples)
    {
        _decoder = new ValueDecoder(samples);
        var varying = samples.SelectMany(series => series.FindVarying(ListFeatures));
        var uses = samples.SelectMany(series => series.Uses).ToList();
        _stable.UnionWith(uses.SelectMany(ListFeatures).Except(varying));
        _stable.ExceptWith(FindClockReadings(uses).Select(text => (Feature.Part, text)));
        var times = new List<DateTimeOffset>();
        foreach (var use in uses)
        {
            foreach (var part in Split(use).Where(part => part.Shape == PartShape.Time && !IsStable(part)))
            {
                times.Add(ClockTime.Parse(part.Text)!.Value);
                Distances.Learn(times[^1], use.Run.Result);
            }
        }

        HasTimes = times.Count > 0;
        HasOnlyPreciseTimes = HasTimes && times.TrueForAll(ClockTime.IsPrecise);
        var inChangedRecords = uses.FindAll(use => use.Before is not null);
        var changes = inChangedRecords.FindAll(use => !use.Before!.Has(use.Field));
        IsNeverChanged = inChangedRecords.Count > 0 && changes.Count == 0;
        ShiftsTimes = changes.Count > 0 && changes.TrueForAll(use => FindShift(use) is not null);

        var generated = samples.ConvertAll(series => series.Runs.ConvertAll(ListGenerated));
        var cores = generated.SelectMany(runs => runs).SelectMany(run => run).ToList();
        _longestRepetition = generated.SelectMany(ListRepetitions).Select(core => core.Length).DefaultIfEmpty().Max();
        _shortestGenerated = cores.Select(core => core.Length).DefaultIfEmpty().Min();
        _digitCounts = [.. cores.Where(IsWholeNumber).Select(core => core.Length)];
        _wordLengths = [.. cores.Where(core => !double.TryParse(core, CultureInfo.InvariantCulture, out _)).Select(core => core.Length)];
        IsCounter = generated.Exists(runs => runs[0].Count > 0) && generated.TrueForAll(OnlyGrows);
    }

    private enum Feature
    {
        WholeValue,
        Part,
        Prefix,
        Suffix,
    }

    public ClockDistances Distances { get; } = new();

    /// <summary>Whether each control has higher numbers than the one before, as ids that an application counts up have.</summary>
    public bool IsCounter { get; }

    public bool HasTimes { get; }

    /// <summary>Whether the times have a resolution below a second. One in a thousand with milliseconds does not show that.</summary>
    public bool HasOnlyPreciseTimes { get; }

    /// <summary>Whether the controls change records that have the column, and always leave its value alone.</summary>
    public bool IsNeverChanged { get; }

    /// <summary>Whether each change of the controls adds whole seconds to a precise time, which reading the clock does not.</summary>
    public bool ShiftsTimes { get; }

    /// <summary>Returns the whole seconds by which a precise time has changed; null for any other change.</summary>
    public static long? FindShift(FieldUse use)
    {
        var (before, after) = (ClockTime.Parse(use.Before?.GetValue(use.Field.Name)), ClockTime.Parse(use.Field.Value));
        if (before is null || after is null || before == after || !ClockTime.IsPrecise(after.Value))
        {
            return null;
        }

        var (seconds, rest) = Math.DivRem((after.Value - before.Value).Ticks, TimeSpan.TicksPerSecond);
        return rest == 0 ? seconds : null;
    }

    public List<ValuePart> Split(FieldUse use) => use.Field.Value is { } value ? ValuePart.Split(_decoder.Decode(value), use.Run) : [];

    public bool IsStable(ValuePart part) => !part.MayVary || _stable.Contains((Feature.Part, part.Text));

    public bool IsStable(string? value) => _stable.Contains((Feature.WholeValue, value ?? MaskedCell.Null));

    /// <summary>Returns a varying word as its stable beginning, its generated middle and its stable end.</summary>
    public (string Prefix, string Core, string Suffix) Trim(ValuePart word)
    {
        var prefix = word.ListPrefixes().FirstOrDefault(text => _stable.Contains((Feature.Prefix, text))) ?? "";
        var rest = word with { Text = word.Text[prefix.Length..] };
        var suffix = rest.ListSuffixes().FirstOrDefault(text => _stable.Contains((Feature.Suffix, text))) ?? "";
        return (prefix, rest.Text[..^suffix.Length], suffix);
    }

    /// <summary>Returns whether a generated text equals another only if one was copied from the other.</summary>
    public bool IsIdentifier(string core)
    {
        var isFraction = core.Contains('.', StringComparison.Ordinal) && double.TryParse(core, CultureInfo.InvariantCulture, out _);
        var isDoubtful = IsWholeNumber(core) && core.Length is >= MinDoubtfulDigits and <= MaxDoubtfulDigits && _digitCounts.Count > 0;
        var length = isDoubtful ? _digitCounts.Min : core.Length;
        return !isFraction && length >= MinIdentifierLength && length > 2 * _longestRepetition;
    }

    /// <summary>Returns whether a word is a default, such as <c>unknown</c>, in a place where the controls have an id.</summary>
    public bool IsDefault(string core) =>
        (_shortestGenerated >= MinTokenLength && 2 * core.Length < _shortestGenerated)
            || (Guid.TryParse(core, out var id) && id == Guid.Empty);

    /// <summary>Returns whether a text with the shape of a time may be one of the random numbers that the controls have.</summary>
    public bool MayBeRandomNumber(string text) => _digitCounts.Max >= MinDigitsNearTime && IsWholeNumber(text);

    /// <summary>Returns whether a number may be one of the random words that the controls have, with only digits by chance.</summary>
    public bool MayBeRandomWord(string number) => _wordLengths.Contains(number.Length);

    private static bool IsWholeNumber(string text) => text.Length > 0 && text.All(char.IsAsciiDigit);

    /// <summary>Positions do not count, so that the elements of an array in a random order are stable.</summary>
    private IEnumerable<(Feature Feature, string Text)> ListFeatures(FieldUse use)
    {
        yield return (Feature.WholeValue, use.Field.Value ?? MaskedCell.Null);
        foreach (var part in Split(use).Where(part => part.MayVary))
        {
            var allowsNumbers = part.MayHaveNumberAsAffix;
            yield return (Feature.Part, part.Text);
            foreach (var prefix in part.ListPrefixes().Where(prefix => allowsNumbers || prefix.Any(char.IsLetter)))
            {
                yield return (Feature.Prefix, prefix);
            }

            foreach (var suffix in part.ListSuffixes().Where(suffix => allowsNumbers || suffix.Any(char.IsLetter)))
            {
                yield return (Feature.Suffix, suffix);
            }
        }
    }

    /// <summary>
    /// Returns the times that lie within every run that has them. They are equal only because the runs fell into one second.
    /// </summary>
    private IEnumerable<string> FindClockReadings(List<FieldUse> uses)
    {
        var times = uses.SelectMany(use => Split(use).Where(part => part.Shape == PartShape.Time), (use, part) => (use.Run, part.Text));
        return times.GroupBy(time => time.Text, time => time.Run.Result)
            .Where(runs => runs.All(run => IsWithin(ClockTime.Parse(runs.Key)!.Value, run))).Select(runs => runs.Key);

        static bool IsWithin(DateTimeOffset time, RunResult run) => time > run.Start.AddSeconds(-1) && time <= run.End;
    }

    /// <summary>A value that is constant within one process repeats, and so does a duration.</summary>
    private static IEnumerable<string> ListRepetitions(List<List<string>> runs) =>
        runs.SelectMany(run => run.Distinct()).CountBy(core => core).Where(count => count.Value > 1).Select(count => count.Key);

    private static bool OnlyGrows(List<List<string>> runs)
    {
        var highest = long.MinValue;
        foreach (var run in runs.Where(run => run.Count > 0))
        {
            var numbers =
                run.ConvertAll(core => long.TryParse(core, CultureInfo.InvariantCulture, out var number) ? number : long.MinValue);
            if (numbers.Min() <= highest)
            {
                return false;
            }

            highest = numbers.Max();
        }

        return true;
    }

    private List<string> ListGenerated(List<FieldUse> run) =>
    [
        .. run.SelectMany(Split).Where(part => part.Shape is PartShape.Word or PartShape.Number && !IsStable(part))
            .Select(part => Trim(part).Core),
    ];
}
