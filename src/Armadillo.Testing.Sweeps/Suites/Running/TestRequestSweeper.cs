using System.Collections.Concurrent;
using System.Diagnostics;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Sweeps the requests that one running test has sent.</summary>
/// <param name="id">The id of the test.</param>
/// <param name="requests">Records the requests of the test.</param>
/// <param name="selection">Chooses which requests and pairs to sweep.</param>
/// <param name="runner">Replays the requests.</param>
internal sealed class TestRequestSweeper(string id, TestRequests requests, TestSelection selection, RequestRunner runner)
{
    private readonly long _startTimestamp = Stopwatch.GetTimestamp();

    /// <summary>The fakes of the applications to which the test has sent a request.</summary>
    private readonly ConcurrentDictionary<ApplicationFakes, bool> _fakes = [];

    public string Id => id;

    public TestRequests Requests => requests;

    public IReadOnlyList<RouteSweep> Findings => selection.Findings;

    /// <summary>Whether a sweep is running. A call from one application to another then belongs to a replay, not to the test.</summary>
    public bool IsSweeping { get; private set; }

    /// <summary>The interface of a fake that both a replay and the application of this test have called; null for none.</summary>
    public string? ReplayedFake =>
        _fakes.Keys.Select(fakes => fakes.LastReplayedUse).FirstOrDefault(use => use?.Timestamp > _startTimestamp)?.Service;

    public void AddFakes(ApplicationFakes fakes) => _fakes[fakes] = true;

    /// <summary>Sweeps requests, and adds the GraphQL mutations that no test has sent to the report.</summary>
    /// <param name="pending">The recorded requests that have not been swept yet.</param>
    /// <param name="suite">What other tests have swept.</param>
    /// <param name="restoreAfterwards">Whether to restore the current data after the sweeps, because the test is still running.</param>
    public async Task SweepAsync(List<LiveRequest> pending, SweepSelection suite, bool restoreAfterwards)
    {
        IsSweeping = true;
        runner.Add(pending);
        selection.Remove(earlier =>
            ((LiveRequest)earlier).Host is { IsStopping: true } host && !pending.Exists(later => later.Host == host));
        var checkpoints = new List<Checkpoint>();
        try
        {
            var willReplay = !runner.IsOutOfTime && (selection.HasWriters || pending.Exists(request => request.Original.NeedsSweep));
            if (restoreAfterwards && willReplay && await TrySaveAsync(checkpoints).ConfigureAwait(false) is { } failure)
            {
                selection.LeaveOut(pending, failure);
                return;
            }

            await selection.AddAsync(pending).ConfigureAwait(false);
            var mutations = pending.Where(request => request is { Original.HasEffect: true, Captured.ListMutationsAsync: not null });
            foreach (var request in mutations)
            {
                await ListMutationsAsync(request, suite).ConfigureAwait(false);
            }

            foreach (var checkpoint in checkpoints)
            {
                await checkpoint.RestoreAsync(CancellationToken.None).ConfigureAwait(false);
            }
        }
        finally
        {
            checkpoints.ForEach(checkpoint => checkpoint.Dispose());
            IsSweeping = false;
        }
    }

    /// <summary>Adds a checkpoint of each topology of the test to the list.</summary>
    /// <returns>Why the data could not be saved; null when it was.</returns>
    private async Task<string?> TrySaveAsync(List<Checkpoint> checkpoints)
    {
        try
        {
            foreach (var lease in requests.Leases)
            {
                var timeout = lease.TestBed.CleanupTimeout;
                if (await lease.Baseline!.TryCaptureCheckpointAsync(timeout).ConfigureAwait(false) is { } checkpoint)
                {
                    checkpoints.Add(checkpoint);
                }
            }

            return null;
        }
        catch (Exception e)
        {
            return $"the data of its test could not be saved: {e.GetFirstLine()}";
        }
    }

    private async Task ListMutationsAsync(LiveRequest request, SweepSelection suite)
    {
        var others = RouteNames.ReplaceMutation(request.Route, "other mutations");
        if (!suite.Ledger.Shard.Owns(others) || !suite.IntrospectedRoutes.Add(others))
        {
            return;
        }

        if (!runner.IsOutOfTime && await runner.ListMutationsAsync(request).ConfigureAwait(false) is { } routes)
        {
            suite.Ledger.AddEndpoints(routes, request.Host.Name);
        }
        else if (suite.Ledger.Includes(others))
        {
            suite.Ledger.Add(RouteSweep.LeftOut([others], new SweepGap(GapKind.Endpoint, "the endpoint does not list its mutations")));
        }
    }
}
