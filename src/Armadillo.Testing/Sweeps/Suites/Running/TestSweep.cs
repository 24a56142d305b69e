using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>One running test: its recorded requests, and their sweeps.</summary>
/// <param name="id">Identifies the test.</param>
/// <param name="requests">Records the requests.</param>
/// <param name="selection">Decides about them.</param>
/// <param name="runner">Sends their copies.</param>
internal sealed class TestSweep(string id, TestRequests requests, TestSelection selection, RequestRunner runner)
{
    public string Id => id;

    public TestRequests Requests => requests;

    public IReadOnlyList<RouteSweep> Findings => selection.Findings;

    /// <summary>Whether its requests are being swept, so that the calls of one application to another are copies too.</summary>
    public bool IsSweeping { get; private set; }

    /// <summary>Sweeps requests, and lists the other mutations of their GraphQL endpoints.</summary>
    /// <param name="due">The requests.</param>
    /// <param name="suite">What other tests have swept.</param>
    /// <param name="restoresPresent">Whether the test goes on, and needs its data as it is.</param>
    public async Task SweepAsync(List<LiveRequest> due, SweepSelection suite, bool restoresPresent)
    {
        IsSweeping = true;
        runner.Add(due);
        selection.Remove(earlier => ((LiveRequest)earlier).Host is { IsStopping: true } host && !due.Exists(later => later.Host == host));
        var present = new List<Checkpoint>();
        try
        {
            var sendsCopies = !runner.IsOutOfTime && (selection.HasWriters || due.Exists(request => request.Original.HasEffect));
            if (restoresPresent && sendsCopies && await TrySaveAsync(present).ConfigureAwait(false) is { } failure)
            {
                selection.LeaveOut(due, failure);
                return;
            }

            await selection.AddAsync(due).ConfigureAwait(false);
            foreach (var request in due.Where(request => request is { Original.HasEffect: true, Captured.ListMutationsAsync: not null }))
            {
                await ListMutationsAsync(request, suite).ConfigureAwait(false);
            }

            foreach (var checkpoint in present)
            {
                await checkpoint.RestoreAsync(CancellationToken.None).ConfigureAwait(false);
            }
        }
        finally
        {
            present.ForEach(checkpoint => checkpoint.Dispose());
            IsSweeping = false;
        }
    }

    /// <returns>Why the data could not be saved; null when it was.</returns>
    private async Task<string?> TrySaveAsync(List<Checkpoint> present)
    {
        try
        {
            foreach (var lease in requests.Leases)
            {
                if (await lease.Baseline!.TryCaptureCheckpointAsync(lease.CleanupTimeout).ConfigureAwait(false) is { } checkpoint)
                {
                    present.Add(checkpoint);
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
