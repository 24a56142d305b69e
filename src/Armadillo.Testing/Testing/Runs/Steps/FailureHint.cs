using System.Diagnostics;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.FailureData;
using Armadillo.Testing.Hints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>Looks for the evidence of each <see cref="Hint"/>, and writes the one that a failed test gets. No other step does.</summary>
/// <remarks>A test gets at most one hint, and a test that merely fails an assertion usually gets none.</remarks>
internal sealed class FailureHint(
    TestBed testBed, Topology topology, EndedConnections endedConnections, LeasedTest test, StepCleanup cleanup, bool isShared) : TestStep
{
    private const int MaxLogBytes = 1 << 20;
    private const int SampleSize = 1000;

    private IReadOnlyList<(Instance Instance, LogMark Mark)> _logMarks = [];
    private long _requestCount;
    private long _beginTimestamp;
    private string? _earlierState;
    private Hint? _hint;

    /// <summary>The set-up of the test's class; null when the adapter knows none.</summary>
    public required SetUp? SetUp { get; init; }

    /// <inheritdoc cref="LeaseRequest.IsIsolated"/>
    public required bool IsIsolated { get; init; }

    private TopologyBaseline? Baseline => isShared ? null : testBed.Baselines.GetActive(topology);

    private IServiceProvider Services => testBed.Services;

    public override async Task BeginAsync()
    {
        _logMarks = [.. topology.Instances.Select(instance => (instance, instance.Log.Mark()))];
        _requestCount = topology.Parts.Requests.Count;
        _beginTimestamp = Stopwatch.GetTimestamp();
        if (isShared || testBed.SharesData)
        {
            return;
        }

        LibraryWork.EnterPolling();
        foreach (var kit in Services.GetServices<KitStateHints>())
        {
            var states = await kit.FindAsync(test.CancellationToken).ConfigureAwait(false);
            _earlierState ??= states.OfType<string>().FirstOrDefault();
        }
    }

    public override async Task ExamineAsync(TestEnd end)
    {
        if (end is not { Outcome: TestOutcome.Failed, Failure: not null, IsExplained: false } || cleanup.Crash is not null)
        {
            return;
        }

        LibraryWork.EnterPolling();
        var lines = _logMarks.SelectMany(log => log.Instance.Log.ReadOriginalSince(log.Mark, MaxLogBytes).Lines).Select(line => line.Text);
        var evidence = new HintEvidence(end.FailureChain, string.Join('\n', lines), topology.Parts.Requests.Requests, _requestCount);
        _hint = FindServerError(evidence)
            ?? endedConnections.Explain(evidence)
            ?? FindMissingSetUp(evidence)
            ?? FindLostSharedData(evidence)
            ?? Baseline?.Reset.Explain(evidence)
            ?? FindRepeatedSeed(evidence)
            ?? await FindUnsortedQueryAsync(evidence).ConfigureAwait(false)
            ?? FindEarlierState(evidence);
        end.Offer(_hint);
    }

    public override Task EndAsync(TestEnd end)
    {
        if (_hint is not null && ReferenceEquals(end.Hint, _hint) && !end.IsExplained)
        {
            test.Run.WriteOutput(topology.HideSecrets($"[{topology.Name}] hint: {_hint.Text}"));
        }

        return Task.CompletedTask;
    }

    private Hint? FindServerError(HintEvidence evidence)
    {
        var advice = KitAdvice.Find(Services, evidence.Errors).FirstOrDefault();
        return advice is null ? null : new Hint(HintKind.ServerError, advice);
    }

    private Hint? FindMissingSetUp(HintEvidence evidence) =>
        testBed.SharesData || IsIsolated ? null : SetUpDoubts.Explain(testBed, SetUp, evidence);

    private Hint? FindRepeatedSeed(HintEvidence evidence)
    {
        var hasFailedToStart = topology.Activity.FindHostBuiltSince(_beginTimestamp) is { HasStarted: false };
        return hasFailedToStart && evidence.HasDuplicateKey && Baseline is { HasStartup: true } ? Hint.RepeatedSeed : null;
    }

    private Hint? FindLostSharedData(HintEvidence evidence)
    {
        if (!testBed.SharesData || IsIsolated)
        {
            return null;
        }

        return testBed.ReplacedBecause is { } reason && evidence.MissingObject is { } name ? Hint.LostSharedData(name, reason) : null;
    }

    private async Task<Hint?> FindUnsortedQueryAsync(HintEvidence evidence)
    {
        foreach (var (server, table) in Baseline?.Reset.ListReorderedTables() ?? [])
        {
            if (!evidence.SeesClientsOf(server))
            {
                test.WarnOnce(Limitations.RowOrder(table, server));
            }
            else if (!evidence.EndsWithFailedRequest
                && await HasUnsortedQueryAsync(evidence, server, table.Split('.')[^1]).ConfigureAwait(false))
            {
                return Hint.RowOrder(table, server);
            }
        }

        return null;
    }

    private async Task<bool> HasUnsortedQueryAsync(HintEvidence evidence, string server, string name)
    {
        var queries = evidence.Requests.Where(request => request.Instance == server && !request.HasFailed)
            .Select(request => $"{request.Text} {request.Ending}").Where(sql => HintEvidence.Mentions(sql, name)).Distinct().ToList();
        var reader = KitRecordReaders.CreateAll(topology).FirstOrDefault(entry => entry.Server == server).Reader;
        if (queries.Count == 0 || reader is null || await FindTableAsync(reader, name).ConfigureAwait(false) is not { } table)
        {
            return false;
        }

        return queries.Exists(sql => UnsortedQueries.DependsOnOrder(sql, table));
    }

    /// <summary>The data of earlier tests cannot matter to a test that has sent no request, or an invalid one.</summary>
    private Hint? FindEarlierState(HintEvidence evidence)
    {
        var last = evidence.Requests.LastOrDefault();
        if (_earlierState is null || last is null or { HasFailed: true, Result: not ("404" or "409" or "412") })
        {
            return null;
        }

        return new Hint(HintKind.EarlierState, _earlierState);
    }

    /// <summary>Returns the first rows of a table; null if it is missing or cannot be read.</summary>
    private async Task<RecordTable?> FindTableAsync(RecordReader reader, string name)
    {
        var records = new RecordSet(new HashSet<string> { name.ToLowerInvariant() }) { MaxRecords = SampleSize };
        var deadline = topology.Parts.Deadlines.After(SnapshotRead.Timeout);
        var read = Callback.RunAsync("The read", token => reader.ReadAsync(records, token), deadline, CancellationToken.None);
        await read.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompletedSuccessfully ? records.Tables.Values.FirstOrDefault(table => table.Name == name) : null;
    }
}
