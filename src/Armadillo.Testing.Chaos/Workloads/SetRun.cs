using System.Globalization;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>One place from which a set is read.</summary>
/// <param name="Server">The name of the server; null if each client reads in its own way.</param>
/// <param name="ReadAsync">Gets the client and the name of the set.</param>
internal sealed record SetSource(string? Server, Func<ChaosClient, string, CancellationToken, Task<IEnumerable<string>>> ReadAsync);

/// <summary>The run of a set workload.</summary>
/// <remarks>
/// A read is <em>up to date</em> when it has a <em>marker</em>, which is a value that was added after all others. A read that merely lags
/// would seem to have lost values. With several writable servers a marker proves too little, so missing values get some more time.
/// </remarks>
internal sealed class SetRun(
    WorkloadContext context, Func<ChaosClient, string, string, CancellationToken, Task> add, IReadOnlyList<SetSource> sources)
    : WorkloadRun<ChaosSetCommand, object>(context, [ChaosSetCommand.Add], static command => command.Action)
{
    /// <summary>Another server may respond to each read, so one complete read does not make up for an incomplete one.</summary>
    private const int ReadsAfterMissingValues = 24;

    private const int MinReads = 3;

    private readonly List<int> _markers = [];

    /// <summary>The additions with an unknown outcome that an up-to-date read has shown. All readers must agree on these too.</summary>
    private readonly List<int> _observed = [];

    private List<int> _acknowledged = [];
    private List<Reader> _readers = [];
    private long _valueCount;

    /// <summary>Whether missing values have had their time. Until then, a crash or a cancellation proves no loss.</summary>
    private bool _hasWaited;

    public override async Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken) =>
        await AddAsync(client, cancellationToken).ConfigureAwait(false) is not null;

    public override async Task FinishAsync(FinalPhase phase)
    {
        _acknowledged = [.. Enumerable.Range(0, History.Count).Where(index => History[index].Outcome == OperationOutcome.Succeeded)];
        var unknown = Enumerable.Range(0, History.Count).Where(index => History[index].Outcome == OperationOutcome.Unknown).ToList();
        _readers = CreateReaders(phase);
        var (missingCompleteReads, start) = (MinReads, Elapsed);
        while (true)
        {
            if (_readers.Exists(reader => reader.UpToDate is null))
            {
                await AddMarkerAsync(phase).ConfigureAwait(false);
            }

            var roundStart = Elapsed;
            var reads = await Task.WhenAll(_readers.Select(reader => ReadAsync(phase, reader))).ConfigureAwait(false);
            if (_readers.Exists(reader => reader.HasLostValues))
            {
                _hasWaited = true;
                return;
            }

            missingCompleteReads -= reads.Count(read => read is { Lost.Count: 0 });
            if (Array.Exists(reads, read => read is { Lost.Count: > 0 }))
            {
                missingCompleteReads = ReadsAfterMissingValues;
            }

            if (Observe(unknown, reads))
            {
                continue;
            }

            var behind = _readers.FindAll(reader => reader.UpToDate is not { Lost.Count: 0 });
            var hasSettled = roundStart - start >= Context.SettleTimeout;
            var isOverdue = phase.IsOverdue;
            if (behind.Count < _readers.Count && (missingCompleteReads <= 0 || isOverdue)
                && behind.TrueForAll(reader => CanLeaveOut(reader, hasSettled, isOverdue)))
            {
                phase.ReportReaders(_readers.ConvertAll(reader => reader.Final), behind.ConvertAll(reader => reader.Final));
                return;
            }

            if (isOverdue)
            {
                _hasWaited = true;
                throw phase.CreateTimeout("a last read that has a newly added value", behind.ConvertAll(reader => reader.Final));
            }

            if (Array.TrueForAll(reads, read => read is { Lost.Count: 0 }))
            {
                phase.ReportProgress();
            }

            await phase.PauseAsync().ConfigureAwait(false);
        }
    }

    public override CheckResult Check(CheckLimits limits, CancellationToken cancellationToken)
    {
        List<string> problems = [];
        List<int> evidence = [];
        var losers = _readers.Where(reader => _hasWaited && reader.UpToDate is { Lost.Count: > 0 }).ToList();
        var worst = losers.MaxBy(reader => reader.UpToDate!.Lost.Count)?.UpToDate;
        var lost = losers.SelectMany(reader => reader.UpToDate!.Lost).Distinct().Order().ToList();
        var complete = _readers.FindAll(reader => reader.UpToDate is { Lost.Count: 0 });
        if (worst is not null)
        {
            problems.AddRange(DescribeLoss(lost));
            evidence.AddRange([worst.Lost[0], worst.Lost[^1], worst.Marker]);
            if (complete.Count > 0)
            {
                problems.Add($"Values are missing for {JoinNames(losers)}, but not for {JoinNames(complete)}.");
                evidence.Add(complete[0].UpToDate!.Index);
            }
        }

        var wrongRead = worst?.Index;
        if (FindInvented() is var (read, values, failedAdditions))
        {
            problems.Add($"The set has {ValueText.Count(values.Count, "value")} that nobody added, or whose addition failed: "
                + $"{ValueText.Format(values)}.");
            evidence.AddRange([.. failedAdditions.Take(1), read]);
            lost.AddRange(failedAdditions);
            wrongRead ??= read;
        }

        if (wrongRead is { } last)
        {
            return CheckResult.Violated(string.Join(' ', problems), History, [.. evidence.Except([last]).Order(), last]).WithAffected(lost);
        }

        if (complete.Count == 0)
        {
            return CheckResult.Unknown("No read at the end was up to date.");
        }

        return CheckResult.Valid(
            $"The set has all of its {ValueText.Count(_acknowledged.Count, "acknowledged value")}, and no invented one.");
    }

    private static string JoinNames(List<Reader> readers) => FinalPhase.JoinNames(readers.Select(reader => reader.Final));

    private IEnumerable<string> DescribeLoss(List<int> lost)
    {
        if (lost.Except(_observed).ToList() is [_, ..] acknowledged)
        {
            yield return $"The set has lost {ValueText.Count(acknowledged.Count, "acknowledged value")} of "
                + $"{ValueText.Number(_acknowledged.Count)}: {ValueText.Format(acknowledged.Select(GetValue))}.";
        }

        if (lost.Intersect(_observed).ToList() is [_, ..] observed)
        {
            yield return $"The last reads disagree about {ValueText.Count(observed.Count, "unacknowledged value")}: "
                + $"{ValueText.Format(observed.Select(GetValue))}.";
        }
    }

    /// <returns>Whether the reads show a value for the first time that one of them lacks, so that all must be repeated.</returns>
    private bool Observe(List<int> unknown, UpToDateRead?[] reads)
    {
        var sets = reads.OfType<UpToDateRead>().Select(read => ((string[])History[read.Index].Output).ToHashSet()).ToList();
        var seen = unknown.Except(_observed).Where(addition => sets.Exists(values => values.Contains(GetValue(addition)))).ToList();
        _observed.AddRange(seen);
        if (seen.TrueForAll(addition => sets.TrueForAll(values => values.Contains(GetValue(addition)))))
        {
            return false;
        }

        // The value may have arrived only now, so it gets the full time to reach the others.
        _readers.ForEach(reader => reader.FirstUpToDate = null);
        return true;
    }

    private List<Reader> CreateReaders(FinalPhase phase)
    {
        if (sources is [{ Server: null } source])
        {
            return [.. phase.Clients.Select(client => new Reader(phase.CreateReader(client), source))];
        }

        return [.. sources.Select(server => new Reader(phase.CreateReader(phase.NextClient(), server.Server), server))];
    }

    /// <summary>A server that the test has named must be read. A client may be left out if it need not recover.</summary>
    private bool CanLeaveOut(Reader reader, bool hasSettled, bool isOverdue) =>
        !Context.RequiresEveryClient && reader.Source.Server is null && reader.UpToDate is null && hasSettled
        && (isOverdue || !reader.Final.MayNeedMoreTime);

    private string GetValue(int addition) => History[addition].Input.Value!;

    /// <summary>Returns the first read with values that should not exist.</summary>
    private (int Read, List<string> Values, List<int> FailedAdditions)? FindInvented()
    {
        var additions = Enumerable.Range(0, History.Count).Where(index => History[index].Input.Value is not null)
            .ToDictionary(GetValue, StringComparer.Ordinal);
        for (var index = 0; index < History.Count; index++)
        {
            if (History[index].Output is string[] values && values.Where(IsInvented).Distinct().ToList() is [_, ..] invented)
            {
                var failed = invented.Where(value => value is not null && additions.ContainsKey(value));
                return (index, invented, [.. failed.Select(value => additions[value])]);
            }
        }

        return null;

        bool IsInvented(string value) =>
            value is null || !additions.TryGetValue(value, out var addition) || History[addition].Outcome == OperationOutcome.Failed;
    }

    private async Task AddMarkerAsync(FinalPhase phase)
    {
        if (await AddAsync(phase.NextClient(), phase.CancellationToken).ConfigureAwait(false) is { } marker)
        {
            _markers.Add(marker);
        }
    }

    private Task<int?> AddAsync(ChaosClient client, CancellationToken cancellationToken)
    {
        var value = Interlocked.Increment(ref _valueCount).ToString(CultureInfo.InvariantCulture);
        return CallAsync(client, new ChaosSetCommand(ChaosSetCommand.Add, value), InvokeAsync, cancellationToken);

        async Task<object> InvokeAsync(CancellationToken token)
        {
            await add(client, Context.RunId, value, token).ConfigureAwait(false);
            return Acknowledgement.Instance;
        }
    }

    /// <returns>The read; null if it has failed or is not up to date.</returns>
    private async Task<UpToDateRead?> ReadAsync(FinalPhase phase, Reader reader)
    {
        var command = new ChaosSetCommand(ChaosSetCommand.Read, Value: null) { Server = reader.Source.Server };
        if (await ReadLastAsync(phase, reader.Final, command, InvokeAsync).ConfigureAwait(false) is not { } index)
        {
            return null;
        }

        HashSet<string> values = [.. (string[])History[index].Output];
        var marker = _markers.FindIndex(addition => values.Contains(GetValue(addition)));
        if (marker < 0)
        {
            // A server that was complete and now lags is another one behind the same address.
            reader.UpToDate = reader.UpToDate is { Lost.Count: 0 } ? null : reader.UpToDate;
            return null;
        }

        reader.FirstUpToDate ??= History[index].Start;
        reader.UpToDate =
            new(index, _markers[marker], [.. _acknowledged.Concat(_observed).Where(added => !values.Contains(GetValue(added)))]);
        reader.HasLostValues = reader.UpToDate.Lost.Count > 0 && History[index].Start - reader.FirstUpToDate >= Context.SettleTimeout;
        return reader.UpToDate;

        async Task<object> InvokeAsync(CancellationToken token) =>
            (await reader.Source.ReadAsync(reader.Final.Client, Context.RunId, token).ConfigureAwait(false)).ToArray();
    }

    /// <param name="Index">The index of the read.</param>
    /// <param name="Marker">The index of the addition that shows it to be up to date.</param>
    /// <param name="Lost">The indexes of the acknowledged or observed additions that it lacks.</param>
    private sealed record UpToDateRead(int Index, int Marker, List<int> Lost);

    private sealed class Reader(FinalReader final, SetSource source)
    {
        public FinalReader Final => final;

        public SetSource Source => source;

        public UpToDateRead? UpToDate { get; set; }

        public TimeSpan? FirstUpToDate { get; set; }

        /// <summary>Whether values are still missing after the time that they had to appear.</summary>
        public bool HasLostValues { get; set; }
    }
}
