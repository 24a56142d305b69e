using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;

namespace Armadillo.Testing.FailureData;

/// <summary>Reads one <see cref="DataSnapshot"/>.</summary>
internal sealed class SnapshotRead(RecordReader reader, Deadline deadline)
{
    private const int MaxRowsPerTable = 250_000;

    /// <summary>Larger tables are read last, so that they cannot use up the time of the others.</summary>
    private const int MaxRowsOfSmallTable = 20_000;

    private const long MaxCharacters = 100_000_000;

    private readonly DataSnapshot _snapshot = new();
    private long _characterCount;

    /// <summary>The time for one snapshot, before it is scaled.</summary>
    public static TimeSpan Timeout { get; } = TimeSpan.FromSeconds(10);

    /// <summary>The names of the tables to read, in lower case; null for all.</summary>
    public HashSet<string>? Wanted { get; init; }

    /// <summary>A snapshot with which this one is compared. Its unchanged parts are reused, and its unread tables are left out.</summary>
    public DataSnapshot Counterpart { get; init; } = new();

    private int HighestLimit => Math.Min(MaxRowsPerTable, reader.HighestLimit);

    private string RowLimitReason => string.Create(CultureInfo.InvariantCulture, $"more than {HighestLimit:N0} rows");

    public async Task<DataSnapshot> RunAsync()
    {
        if (Wanted is { Count: 0 } || await TryReadAtOnceAsync().ConfigureAwait(false))
        {
            return _snapshot;
        }

        var large = await ReadTablesAsync(Wanted, MaxRowsOfSmallTable).ConfigureAwait(false);
        if (large.Count > 0)
        {
            await ReadLargeTablesAsync(large).ConfigureAwait(false);
        }

        return _snapshot;
    }

    /// <summary>Saves the first of two passes when the large tables are known to be readable.</summary>
    private async Task<bool> TryReadAtOnceAsync()
    {
        if (Counterpart.Tables.Values.All(table => table.Records.Count <= MaxRowsOfSmallTable))
        {
            return false;
        }

        try
        {
            AddUnread(await ReadTablesAsync(Wanted, HighestLimit).ConfigureAwait(false), RowLimitReason);
            return true;
        }
        catch (InvalidDataException)
        {
            _characterCount = 0;
            return false;
        }
    }

    private async Task ReadLargeTablesAsync(List<RecordTable> large)
    {
        try
        {
            var names = large.Select(table => table.LowerName).ToHashSet();
            AddUnread(await ReadTablesAsync(names, HighestLimit).ConfigureAwait(false), RowLimitReason);
        }
        catch (Exception e) when (e is TimeoutException or InvalidDataException)
        {
            AddUnread(large, "too much data to read");
        }
    }

    private void AddUnread(List<RecordTable> tables, string reason)
    {
        foreach (var table in tables)
        {
            _snapshot.Unread[table.QualifiedName] = new UnreadTable(table.LowerName, $"{table.Name} ({reason})");
        }
    }

    /// <returns>The tables with more rows than the limit.</returns>
    private async Task<List<RecordTable>> ReadTablesAsync(HashSet<string>? wanted, int limit)
    {
        var records = new RecordSet(wanted)
        {
            MaxRecords = Math.Min(limit, HighestLimit),
            IsComparedAcrossReset = true,
            OnRecord = Count,
            Earlier = Counterpart.Tables,
            Skipped = [.. Counterpart.Unread.Values.Select(table => table.LowerName).Except(Counterpart.Names)],
        };
        await Callback.RunAsync("The read", token => reader.ReadAsync(records, token), deadline, CancellationToken.None)
            .ConfigureAwait(false);
        _snapshot.Gaps.AddRange(records.Gaps);
        _snapshot.Gaps.AddRange(records.Excluded.Order(StringComparer.Ordinal).Select(name => $"{name} (ExcludeFromReset)"));
        foreach (var table in records.Tables.Values.Where(table => table.Records.Count <= records.MaxRecords))
        {
            // Otherwise a kept table would keep all earlier reads alive.
            table.EarlierParts = null;
            table.OnRecord = null;
            _snapshot.Tables[table.QualifiedName] = table;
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
