using Armadillo.Testing.ForeignServers;

namespace Armadillo.Testing.Runs;

/// <summary>Ends the requests that the applications in the test process are still handling, which would write after the reset.</summary>
internal sealed class RequestsOfTest(TopologyLease lease) : TestStep
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(1);

    public override async Task EndAsync(TestEnd end)
    {
        if (lease.IsShared || lease.SharesData)
        {
            return;
        }

        foreach (var watch in ApplicationWatch.Of(lease.Topology))
        {
            if (await watch.Requests.EndAsync(lease.Topology.Parts.Deadlines.Scale(_timeout)).ConfigureAwait(false))
            {
                lease.Report("cleaned up after the test: a request that the application was still handling was aborted");
            }
        }
    }
}
