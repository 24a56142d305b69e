using Armadillo.Testing.Baselines;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Deals with what a restart means for a server that no kit looks after: lost data and dead pooled connections.</summary>
internal sealed class ServersWithoutKit(TestBed testBed, Topology topology, LeasedTest test, StepCleanup cleanup) : RestoringStep
{
    private Dictionary<Instance, object?> _runs = [];

    public override Task BeginAsync()
    {
        var baseline = testBed.Baselines.GetActive(topology);
        var ofKits = baseline.Servers.Where(server => server is not (CallbackBaseline or DataDirectoryBaseline));
        _runs = topology.Instances.Except(ofKits.Select(server => server.Instance))
            .Where(instance => instance.State == InstanceState.Running)
            .ToDictionary(instance => instance, instance => instance.GetLastRun());
        return Task.CompletedTask;
    }

    public override async Task RestoreAsync(TestEnd end)
    {
        foreach (var server in _runs.Keys.Where(instance => instance.State == InstanceState.Running).ToList())
        {
            if (server.Plan.CallbackServer?.Current.Verify is { } verify)
            {
                await cleanup.RunAsync(end, $"the check of {server.Name}", token => VerifyAsync(server, verify, end, token))
                    .ConfigureAwait(false);
            }

            if (_runs[server] != server.GetLastRun())
            {
                _runs[server] = server.GetLastRun();
                CloseConnections(server);
                ReplaceIfDataIsLost(server);
            }
        }
    }

    private void CloseConnections(Instance server)
    {
        if (server.Endpoint is { } endpoint && !Dependents.IsApplication(topology, server))
        {
            ConnectionPools.Clear([endpoint.Port, server.ClientEndpoint?.Port ?? endpoint.Port]);
        }
    }

    private async Task VerifyAsync(Instance server, Func<CancellationToken, Task> verify, TestEnd end, CancellationToken cancellationToken)
    {
        try
        {
            await Task.Run(() => verify(cancellationToken), cancellationToken).WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            end.Problems.Add(new TestCleanupException(topology.Name, topology.HideSecrets(e.Message), e));

            // Not through the instance, which refuses to stop a server without a Stop callback.
            await server.Parts.Stop.RunAsync(cancellationToken).ConfigureAwait(false);
            await server.StartAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private void ReplaceIfDataIsLost(Instance server)
    {
        var started = server.Plan.CallbackServer?.Current;
        var losesFixtureData = started is { Remove: null, Release: null } && testBed.HasFixtureData;
        var canBeReplaced = testBed.CanBeReplaced && !topology.Activity.Hosts.Any();
        if (started is { LosesDataOnRestart: true } || (losesFixtureData && canBeReplaced))
        {
            var reason = $"{server.Name} was restarted, and may have lost its data";
            testBed.RequestReplacement(reason);
            test.Report($"the next test gets a fresh topology: {reason}");
        }
        else if (losesFixtureData)
        {
            test.Report($"{server.Name} was restarted, and has lost whatever OnStartedAsync gave it, because this topology cannot be "
                + "replaced by a fresh one. Set it up in its start callback instead.");
        }
    }
}
