using Armadillo.Testing.ForeignServers;

namespace Armadillo.Testing.Runs;

/// <summary>Fails the test when a worker has stopped an application in the test process. As a process, it would have exited.</summary>
internal sealed class ApplicationCrashes(Topology topology) : TestStep
{
    public override Task EndAsync(TestEnd end)
    {
        foreach (var crash in ApplicationWatch.Of(topology).Select(watch => watch.CollectCrash()).OfType<Exception>())
        {
            end.IsExplained = true;
            end.Problems.Add(crash);
        }

        return Task.CompletedTask;
    }
}
