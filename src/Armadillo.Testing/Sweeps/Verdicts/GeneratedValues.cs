using System.Text.RegularExpressions;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>
/// Knows which values are generated, and so differ between correct runs: times, new numbers of sequences and the keys that refer to them,
/// new UUIDs, and what looks random in fields that differ between undisturbed runs.
/// </summary>
internal sealed partial class GeneratedValues
{
    public const string Time = "(time)";

    /// <summary>Stands for a generated value in the text of a cell.</summary>
    public const char Placeholder = '\uFFFC';

    /// <summary>The values that several undisturbed runs have, so that no run has generated them.</summary>
    private readonly HashSet<string> _stable = [];

    private readonly HashSet<(string Table, string Field)> _randomFields = [];

    /// <summary>Fields that may refer to new rows without a foreign key, as those of messages and responses do.</summary>
    private readonly HashSet<(string Table, string Field)> _looseReferences = [];

    /// <summary>Learns from the undisturbed runs.</summary>
    /// <param name="samples">For each serial order its runs, with a number that is the same for the stages of one run.</param>
    public GeneratedValues(IReadOnlyCollection<IReadOnlyList<(int Run, RunResult Result)>> samples)
    {
        var values = from sample in samples.SelectMany(order => order)
                     from row in ListRows(sample.Result)
                     from field in row.Fields
                     where field.Value is not null
                     from value in FindIdentifiers(field.Value!).Append(field.Value!)
                     group sample.Run by value;
        _stable.UnionWith(values.Where(runs => runs.Distinct().Count() > 1).Select(runs => runs.Key));
        foreach (var order in samples)
        {
            LearnFields([.. order.Select(sample => sample.Result)]);
        }
    }

    /// <summary>The fields that are masked because they differ between undisturbed runs.</summary>
    public IEnumerable<string> RandomFields => _randomFields.Select(entry => $"{entry.Table}.{entry.Field}").Order(StringComparer.Ordinal);

    /// <summary>Returns the new numbers of sequences, with their tables.</summary>
    public static HashSet<(string Table, string? Number)> FindNewKeys(IEnumerable<ResultRow> rows)
    {
        var keys = rows.Where(row => row.Table.SequenceField is not null)
            .ToLookup(row => row.Kind, row => (row.Table.QualifiedName, row.GetValue(row.Table.SequenceField)));
        return [.. keys[RowKind.Added].Except(keys[RowKind.Removed])];
    }

    /// <summary>Returns the UUIDs, ObjectIds and hashes in a text.</summary>
    public static IEnumerable<string> FindIdentifiers(string text) => Identifier().Matches(text).Select(match => match.Value);

    /// <summary>Returns the identifiers that the changed records have only after the change.</summary>
    public static HashSet<string> FindNewIdentifiers(IEnumerable<ResultRow> rows)
    {
        var ids = rows.SelectMany(row => row.Fields.SelectMany(field => FindIdentifiers(field.Value ?? "")), (row, id) => (row.Kind, id))
            .ToLookup(use => use.Kind, use => use.id);
        return [.. ids[RowKind.Added].Except(ids[RowKind.Removed])];
    }

    /// <summary>Returns a value with a placeholder for each generated part, and adds what identifies these parts to a list.</summary>
    /// <param name="row">The row.</param>
    /// <param name="field">One of its fields.</param>
    /// <param name="newKeys">The new numbers of sequences in the same result.</param>
    /// <param name="masksLoose">Whether numbers that may refer to new rows are masked too.</param>
    /// <param name="symbols">Gets the identities. Equal ones in different rows are a reference.</param>
    public string Mask(
        ResultRow row, (string Name, string? Value) field, HashSet<(string, string?)> newKeys, bool masksLoose, List<string> symbols)
    {
        if (field.Value is not { } value)
        {
            return "null";
        }

        var table = field.Name == row.Table.SequenceField ? row.Table.QualifiedName : row.Table.References.GetValueOrDefault(field.Name);
        if (table is not null && newKeys.Contains((table, value)))
        {
            symbols.Add($"{table} {value}");
            return Placeholder.ToString();
        }

        var key = (row.Table.Name, field.Name);
        if (_looseReferences.Contains(key) && (masksLoose || row.Kind == RowKind.Response))
        {
            return "*";
        }

        var timeless = WebToken().Replace(TimeStamp().Replace(value.Replace(Placeholder, '?'), Time), "(token)");
        if (_randomFields.Contains(key) && !_stable.Contains(value) && timeless != Time)
        {
            symbols.Add(value);
            return Placeholder.ToString();
        }

        return Identifier().Replace(timeless, match =>
        {
            if (_stable.Contains(match.Value))
            {
                return match.Value;
            }

            symbols.Add(match.Value);
            return Placeholder.ToString();
        });
    }

    /// <summary>Returns a value without its times, which may or may not change when a row is written twice within a second.</summary>
    public static string? WithoutTimes(string? value) => value is null ? null : TimeStamp().Replace(value, Time);

    private static IEnumerable<ResultRow> ListRows(RunResult result) => result.Rows.Concat(result.ListResponses());

    /// <summary>A counter or a state that differs between undisturbed runs is no generated value, and makes the sweep refuse.</summary>
    private static bool LooksRandom(string value) => value.Length >= 16
        || (value.Length >= 5 && value.Any(char.IsAsciiDigit))
        || (value.Length >= 6 && value.Skip(1).Any(char.IsUpper) && value.Any(char.IsLower));

    private void LearnFields(List<RunResult> runs)
    {
        var cells = new List<((string Table, string Field) Key, int Run, string Text, string? Value)>();
        foreach (var (index, run) in runs.Index())
        {
            var newKeys = FindNewKeys(run.Rows);
            foreach (var (row, field) in ListRows(run).SelectMany(row => row.Fields.Select(field => (row, field))))
            {
                var text = Mask(row, field, newKeys, masksLoose: false, []);
                cells.Add(((row.Table.Name, field.Name), index, text, field.Value));
                var mayBeKey = IdName().IsMatch(field.Name) || (row.Kind == RowKind.Response && field.Name == "value");
                if (mayBeKey && !row.Table.References.ContainsKey(field.Name) && field.Name != row.Table.SequenceField
                    && newKeys.Any(key => key.Number == text))
                {
                    _looseReferences.Add((row.Table.Name, field.Name));
                }
            }
        }

        foreach (var column in cells.GroupBy(cell => cell.Key))
        {
            // The ids that an application counts up in its memory are generated too, however short they are.
            var differing = column.GroupBy(cell => cell.Text).Where(equal => equal.DistinctBy(cell => cell.Run).Count() < runs.Count)
                .Select(equal => equal.First().Value).ToList();
            if (differing.Count > 0
                && differing.TrueForAll(value => value is not null && (LooksRandom(value) || IdName().IsMatch(column.Key.Field))))
            {
                _randomFields.Add(column.Key);
            }
        }
    }

    /// <summary>ISO 8601, Unix time from 2017 to 2049 in seconds or milliseconds, and the ticks of .NET.</summary>
    [GeneratedRegex(
        @"\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d(:?\d\d)?)?|^(1[5-9]|2[0-4])\d{8}(\d{3}|\.\d+)?$|^6[34]\d{16}$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex TimeStamp();

    /// <summary>A JSON Web Token. It contains its time in seconds, so whether two are equal is chance.</summary>
    [GeneratedRegex(@"eyJ[\w-]+\.eyJ[\w-]+\.[\w-]*")]
    private static partial Regex WebToken();

    /// <summary>A UUID, an ObjectId, or a hash in hexadecimal.</summary>
    [GeneratedRegex("[0-9A-Fa-f]{8}(-[0-9A-Fa-f]{4}){3}-[0-9A-Fa-f]{12}|(?<![0-9A-Za-z])[0-9A-Fa-f]{24,}", RegexOptions.ExplicitCapture)]
    private static partial Regex Identifier();

    [GeneratedRegex(@"(^|[._])(id|_key|_from|_to)$|I[dD]$", RegexOptions.ExplicitCapture)]
    private static partial Regex IdName();
}
