using System.Text.RegularExpressions;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>The records before a run. They show where an id or a token comes from that <c>Arrange</c> has generated.</summary>
/// <param name="tables">The tables that the actions read or write.</param>
internal sealed partial class ExistingRecords(IReadOnlyList<RecordTable> tables)
{
    /// <summary>A larger table has not been filled by <c>Arrange</c>, and is not worth reading in each run.</summary>
    public const int MaxRecords = 1000;

    public static ExistingRecords None { get; } = new([]);

    /// <summary>The qualified names of the tables.</summary>
    public IEnumerable<string> Tables => tables.Select(table => table.QualifiedName);

    private ILookup<string, ExistingRecord> ByWord => field ??= (
        from table in tables
        from json in table.Records
        let record = new ExistingRecord(table, json)
        from word in LongWord().Matches(json).Select(match => match.Value).Distinct(StringComparer.OrdinalIgnoreCase)
        select (word, record)).ToLookup(entry => entry.word, entry => entry.record, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the records that contain a generated text.</summary>
    public IEnumerable<ExistingRecord> Find(string text)
    {
        text = Guid.TryParse(text, out var id) && ByWord[$"{id}"[^12..]].Any() ? $"{id}" : text;
        if (LongWord().Matches(text).MaxBy(word => word.Length) is not { } longest)
        {
            return [];
        }

        return ByWord[longest.Value]
            .Where(record => record.Fields.Exists(field => field.Value?.Contains(text, StringComparison.OrdinalIgnoreCase) == true));
    }

    [GeneratedRegex("[A-Za-z0-9]{8,}")]
    private static partial Regex LongWord();
}

/// <summary>One of the <see cref="ExistingRecords"/>.</summary>
internal sealed class ExistingRecord(RecordTable table, string json)
{
    public RecordTable Table => table;

    public List<Field> Fields => field ??= FieldParser.Parse("value", json);
}
