using System.ComponentModel;
using System.Text;
using System.Text.Unicode;

namespace Armadillo.Testing.Records;

/// <summary>The records of one table, collection or group of keys.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RecordTable
{
    /// <summary>The value of <see cref="RecordSet.MaxRecords"/> in a sweep.</summary>
    public const int MaxRecords = 100_000;

    internal RecordTable(string name, string qualifiedName) => (Name, QualifiedName) = (name, qualifiedName);

    /// <summary>The field whose numbers the server counts up, so that the loser of a race uses one up. Default: none.</summary>
    public string? SequenceField { get; set; }

    /// <summary>The field with the key, if the table may be a cache from which an action evicts entries. Default: none.</summary>
    public string? CacheKeyField { get; set; }

    /// <summary>The fields that identify a record, so that a changed one can be told from a new one. Default: none.</summary>
    public IReadOnlyList<string> KeyFields { get; set; } = [];

    /// <summary>
    /// What precedes a generated key in the <see cref="KeyFields"/>, for example <c>orders/</c>. The key of a new record is then no blind
    /// spot, also where it appears without that prefix. Default: none.
    /// </summary>
    public string? KeyPrefix { get; set; }

    internal string Name { get; }

    /// <summary>The name by which a <see cref="RecordSet"/> wants it.</summary>
    internal string LowerName => Name.ToLowerInvariant();

    internal string QualifiedName { get; }

    internal List<string> Records { get; } = [];

    /// <summary>The records by the versions of their parts; empty unless the reader has added parts.</summary>
    internal Dictionary<string, IReadOnlyList<string>> Parts { get; } = [];

    /// <summary>The parts of an earlier read of this table; null when there was none.</summary>
    internal Dictionary<string, IReadOnlyList<string>>? EarlierParts { get; set; }

    /// <inheritdoc cref="RecordSet.OnRecord"/>
    internal Action<string>? OnRecord { get; set; }

    /// <summary>The qualified name of the table to which each field refers.</summary>
    internal Dictionary<string, string> References { get; } = [];

    /// <summary>Returns bytes as a value of a record: as text if they are UTF-8, and otherwise in hexadecimal.</summary>
    /// <param name="bytes">The bytes.</param>
    public static string ToText(ReadOnlySpan<byte> bytes) =>
        Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : Convert.ToHexString(bytes);

    /// <summary>Adds a record.</summary>
    /// <param name="json">A JSON object. Equal records have the same text. Times are in ISO 8601.</param>
    public void Add(string json)
    {
        OnRecord?.Invoke(json);
        Records.Add(json);
    }

    /// <summary>Notes a foreign key.</summary>
    /// <param name="field">The field.</param>
    /// <param name="qualifiedName">The table to whose <see cref="SequenceField"/> it may refer.</param>
    public void AddReference(string field, string qualifiedName) => References[field] = qualifiedName;

    /// <summary>Adds a part of the table, which later reads can reuse. A reader adds either parts or single records to a table.</summary>
    /// <param name="version">A text that differs between the parts, and changes whenever one of the records does.</param>
    /// <param name="records">The records, each a JSON object.</param>
    public void AddPart(string version, IReadOnlyList<string> records)
    {
        ArgumentNullException.ThrowIfNull(records);
        Parts.Add(version, records);
        foreach (var record in records)
        {
            Add(record);
        }
    }

    /// <summary>Adds a part from an earlier read of the table.</summary>
    /// <param name="version">The version that the part has now.</param>
    /// <returns>False if that version is unknown, so that the reader must read the part and call <see cref="AddPart"/>.</returns>
    public bool TryReusePart(string version)
    {
        if (EarlierParts is null || !EarlierParts.TryGetValue(version, out var records))
        {
            return false;
        }

        AddPart(version, records);
        return true;
    }

    /// <summary>Returns the records, without the parts that another state of the table has too.</summary>
    internal IEnumerable<string> ExceptPartsOf(RecordTable? other)
    {
        if (Parts.Count == 0 || other is null)
        {
            return Records;
        }

        return Parts.Where(part => !other.Parts.ContainsKey(part.Key)).SelectMany(part => part.Value);
    }
}
