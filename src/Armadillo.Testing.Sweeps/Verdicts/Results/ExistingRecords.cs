using Armadillo.Testing.Records;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>The records before a run. They show where an id or a token comes from that <c>Arrange</c> has generated.</summary>
/// <param name="tables">The tables that the actions read or write.</param>
internal sealed class ExistingRecords(IReadOnlyList<RecordTable> tables)
{
    /// <summary>A larger table has not been filled by <c>Arrange</c>, and is not worth reading in each run.</summary>
    public const int MaxRecords = 1000;

    private readonly Dictionary<string, List<ExistingRecord>> _found = [];

    public static ExistingRecords None { get; } = new([]);

    /// <summary>The qualified names of the tables.</summary>
    public IEnumerable<string> Tables => tables.Select(table => table.QualifiedName);

    private List<ExistingRecord> Records =>
        field ??= [.. tables.SelectMany(table => table.Records, (table, json) => new ExistingRecord(table, json))];

    /// <summary>Returns the records that contain a generated text. A server writes a UUID in its own way.</summary>
    public List<ExistingRecord> Find(string text)
    {
        if (tables.Count == 0)
        {
            return [];
        }

        if (!_found.TryGetValue(text, out var records))
        {
            var uuid = Guid.TryParse(text, out var id) && $"{id}" != text ? $"{id}" : null;
            records = _found[text] = Records.FindAll(record => record.Contains(text) || (uuid is not null && record.Contains(uuid)));
        }

        return records;
    }
}

/// <summary>One of the <see cref="ExistingRecords"/>.</summary>
internal sealed class ExistingRecord(RecordTable table, string json)
{
    public RecordTable Table => table;

    public List<Field> Fields => field ??= FieldParser.Parse("value", json);

    /// <summary>The values without the escapes of JSON.</summary>
    private string Values => field ??= string.Join('\n', Fields.Select(member => member.Value));

    public bool Contains(string text) => Values.Contains(text, StringComparison.Ordinal);
}
