using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.FailureData;

/// <summary>The tables of a server or an isolated resource at one moment, as far as they can be read within fixed limits.</summary>
internal sealed class DataSnapshot
{
    public const int MaxRowsPerTable = 250_000;

    /// <summary>Larger tables are read last, so that they cannot use up the time of the others.</summary>
    private const int MaxRowsOfSmallTable = 20_000;

    private const long MaxCharacters = 100_000_000;

    private long _characterCount;

    /// <summary>The time for one snapshot, before it is scaled.</summary>
    public static TimeSpan ReadTimeout { get; } = TimeSpan.FromSeconds(10);

    /// <summary>The tables that were read completely, by their qualified names.</summary>
    public Dictionary<string, RecordTable> Tables { get; } = [];

    /// <summary>The qualified names of the other tables.</summary>
    public HashSet<string> Unread { get; } = [];

    /// <summary>What is missing, each with its reason.</summary>
    public List<string> Gaps { get; } = [];

    /// <exception cref="TimeoutException">Not even the small tables could be read in time.</exception>
    public static async Task<DataSnapshot> ReadAsync(RecordReader reader, Deadline deadline)
    {
        var snapshot = new DataSnapshot();
        var large = await snapshot.ReadTablesAsync(reader, wanted: null, MaxRowsOfSmallTable, deadline).ConfigureAwait(false);
        if (large.Count > 0)
        {
            await snapshot.ReadLargeTablesAsync(reader, large, deadline).ConfigureAwait(false);
        }

        return snapshot;
    }

    private async Task ReadLargeTablesAsync(RecordReader reader, List<RecordTable> large, Deadline deadline)
    {
        var limit = Math.Min(MaxRowsPerTable, reader.HighestLimit);
        var reason = string.Create(CultureInfo.InvariantCulture, $"more than {limit:N0} rows");
        try
        {
            var wanted = large.Select(table => table.Name.ToLowerInvariant()).ToHashSet();
            large = await ReadTablesAsync(reader, wanted, limit, deadline).ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException or InvalidDataException)
        {
            reason = "too much data to read";
        }

        Unread.UnionWith(large.Select(table => table.QualifiedName));
        Gaps.AddRange(large.Select(table => $"{table.Name} ({reason})"));
    }

    /// <returns>The tables that have more rows than the limit.</returns>
    private async Task<List<RecordTable>> ReadTablesAsync(RecordReader reader, HashSet<string>? wanted, int limit, Deadline deadline)
    {
        var records = new RecordSet(wanted)
        {
            MaxRecords = Math.Min(limit, reader.HighestLimit),
            IsComparedAcrossReset = true,
            OnRecord = Count,
        };
        await Callback.RunAsync("The read", token => reader.ReadAsync(records, token), deadline, CancellationToken.None)
            .ConfigureAwait(false);
        Gaps.AddRange(records.Gaps.Concat(records.Excluded.Order(StringComparer.Ordinal).Select(name => $"{name} (ExcludeFromReset)")));
        foreach (var table in records.Tables.Values.Where(table => table.Records.Count <= records.MaxRecords))
        {
            Tables[table.QualifiedName] = table;
        }

        return [.. records.Tables.Values.Where(table => table.Records.Count > records.MaxRecords)];
    }

    private void Count(string record)
    {
        if (Interlocked.Add(ref _characterCount, record.Length) > MaxCharacters)
        {
            throw new InvalidDataException(FormattableString.Invariant($"The rows have over {MaxCharacters:N0} characters."));
        }
    }
}
