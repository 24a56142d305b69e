using Armadillo.Testing.ForeignServers;

namespace Armadillo.Testing.Runs;

/// <summary>Ends the requests that the applications in the test process are still handling, which would write after the reset.</summary>
internal sealed class RequestsOfTest(Topology topology, LeasedTest test) : TestStep
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(1);

    public override async Task EndAsync(TestEnd end)
    {
        foreach (var watch in ApplicationWatch.Of(topology))
        {
            if (await watch.Requests.EndAsync(topology.Parts.Deadlines.Scale(_timeout)).ConfigureAwait(false))
            {
                test.Report("cleaned up after the test: a request that the application was still handling was aborted");
            }
        }
    }
}
