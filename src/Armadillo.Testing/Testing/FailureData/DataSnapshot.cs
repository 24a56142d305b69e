using Armadillo.Testing.Records;

namespace Armadillo.Testing.FailureData;

/// <summary>The tables of a server or an isolated resource at one moment, as far as they can be read within fixed limits.</summary>
internal sealed class DataSnapshot
{
    /// <summary>A larger snapshot is not kept from one test to the next.</summary>
    private const long MaxKeptCharacters = 32_000_000;

    /// <summary>The tables that were read completely, by their qualified names.</summary>
    public Dictionary<string, RecordTable> Tables { get; init; } = [];

    /// <summary>The other tables, by their qualified names.</summary>
    public Dictionary<string, UnreadTable> Unread { get; init; } = [];

    /// <summary>What else is missing, each with its reason.</summary>
    public List<string> Gaps { get; init; } = [];

    public IEnumerable<string> AllGaps => Gaps.Concat(Unread.Values.Select(table => table.Gap));

    /// <summary>The names of the tables that were read, in lower case.</summary>
    public IEnumerable<string> Names => Tables.Values.Select(table => table.LowerName);

    public bool CanBeKept => Tables.Values.Sum(table => table.Records.Sum(record => (long)record.Length)) <= MaxKeptCharacters;

    /// <summary>Returns the tables with some names, which are in lower case.</summary>
    public DataSnapshot Select(Func<string, bool> isWanted) => new()
    {
        Tables = Tables.Where(entry => isWanted(entry.Value.LowerName)).ToDictionary(),
        Unread = Unread.Where(entry => isWanted(entry.Value.LowerName)).ToDictionary(),
        Gaps = [.. Gaps],
    };

    /// <summary>Returns its tables and those of a newer snapshot, which take precedence.</summary>
    public DataSnapshot Merge(DataSnapshot newer) => new()
    {
        Tables = newer.Tables.UnionBy(Tables, entry => entry.Key).ToDictionary(),
        Unread = newer.Unread.UnionBy(Unread, entry => entry.Key).ToDictionary(),
        Gaps = newer.Gaps,
    };
}

/// <summary>A table that is too large to be compared.</summary>
/// <param name="LowerName">Its name in lower case.</param>
/// <param name="Gap">Its name and the reason, for the report.</param>
internal sealed record UnreadTable(string LowerName, string Gap);
