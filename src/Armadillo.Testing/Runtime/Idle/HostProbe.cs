using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Idle;

/// <summary>Watches the applications in the test process that may use a topology.</summary>
/// <param name="findHosts">Returns these applications. One may start during the wait.</param>
internal sealed class HostProbe(Func<IEnumerable<ApplicationHost>> findHosts) : ActivityProbe
{
    private HashSet<ApplicationHost> _workingBefore = [];

    public override Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        var working = new HashSet<ApplicationHost>();
        foreach (var host in findHosts())
        {
            sample.HasClients = true;
            if (!ApplicationThreads.IsWorking(host))
            {
                continue;
            }

            // A poll is over by the next sample.
            working.Add(host);
            if (_workingBefore.Contains(host))
            {
                sample.AddComputing($"{host.Name} in the test process");
            }
        }

        _workingBefore = working;
        return Task.CompletedTask;
    }
}
