using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.Diagnostics;

namespace ClusterTour;

/// <summary>Starts a cluster, kills and restarts servers, and stops it.</summary>
internal sealed class Tour(IArangoStarter starter, TourOptions options)
{
    /// <returns>Whether every instance ended cleanly.</returns>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        var spec = new ClusterSpec
        {
            // The emulator must be chosen explicitly; it is never a silent fallback of the library.
            Arangod = options.Arangod ?? (Environment.GetEnvironmentVariable("ARMADILLO_ARANGOD") is { Length: > 0 } ? Arangod.FromEnvironment() : Arangod.Emulator()),
            Agents = options.Agents,
            DbServers = options.DbServers,
            Coordinators = options.Coordinators,

            // Shorter than arangod's 5 and 10 s, so that the tour does not take long.
            FastFailover = true,
        };
        Console.WriteLine($"Starting {spec.Agents} agents, {spec.DbServers} dbservers and {spec.Coordinators} coordinators on {spec.Arangod}.");
        using var view = InstancesView.Create(options.Plain);
        Topology? createdTopology = null;
        try
        {
            return await RunAsync(spec, view, Begin, cancellationToken);
        }
        finally
        {
            if (cancellationToken.IsCancellationRequested && createdTopology?.Workspace.KeepReason is { } reason)
            {
                view.Dispose();
                Console.Error.WriteLine($"kept: {createdTopology.Workspace.Directory} ({reason})");
            }
        }

        void Begin(Topology topology)
        {
            createdTopology = topology;
            view.Watch(topology);
        }
    }

    private async Task<bool> RunAsync(ClusterSpec spec, InstancesView view, Action<Topology> onCreated, CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();
        await using var cluster = await starter.StartAsync(spec, onCreated, cancellationToken);
        view.Say($"Ready after {watch.Elapsed.TotalSeconds:0.00} s. Directory: {cluster.Topology.Workspace.Directory}");
        view.Say($"""Ask any of them: curl -H "Authorization: bearer $(cat {cluster.TokenFile})" {cluster.Coordinators[0].Endpoint}_api/version""");

        await KillAndHealAsync(cluster, view, cancellationToken);
        await ChangeLeaderAsync(cluster, view, cancellationToken);
        if (options.Pause > TimeSpan.Zero)
        {
            await using var page = TopologyPage.Serve(cluster.Topology);
            view.Say($"Pausing for {options.Pause.TotalSeconds:0} s. Look at {page.Address}");

            // A crash ends the pause too.
            await cluster.Topology.CancelOnCrashAsync(token => Task.Delay(options.Pause, TimeProvider.System, token), cancellationToken);
        }

        view.Say("Stopping: coordinators and dbservers, then agents.");
        var stop = await cluster.StopAsync(cancellationToken);
        view.Dispose();
        Timeline.Print(cluster.Events);
        Console.WriteLine(stop.IsClean ? "All instances ended cleanly." : $"Not clean: {string.Join("; ", stop.Instances.Where(i => !i.IsClean))}");
        Console.WriteLine(stop.KeptDirectory is { } kept ? $"Kept: {kept} ({stop.KeepReason})" : "Nothing is left behind.");
        return stop.IsClean;
    }

    private static async Task KillAndHealAsync(ArangoCluster cluster, InstancesView view, CancellationToken cancellationToken)
    {
        var victim = cluster.DbServers[0];
        view.Say($"Killing {victim.Name} and waiting until the supervision calls it FAILED.");
        await victim.KillAsync(cancellationToken);
        await cluster.WaitForHealthAsync(victim, ServerHealth.Failed, cancellationToken: cancellationToken);

        view.Say($"Restarting {victim.Name} on its port and data and waiting until it is GOOD.");
        await victim.RestartAsync(cancellationToken);
        await cluster.WaitForHealthAsync(victim, ServerHealth.Good, cancellationToken: cancellationToken);
    }

    private static async Task ChangeLeaderAsync(ArangoCluster cluster, InstancesView view, CancellationToken cancellationToken)
    {
        var leader = await cluster.Agency.WaitForLeaderAsync(cancellationToken: cancellationToken);
        if (cluster.Agents.Count == 1)
        {
            view.Say($"{leader.Name} is the only agent; there is no other agent to take over.");
            return;
        }

        view.Say($"Stopping the agency's leader, {leader.Name}.");
        await leader.StopAsync(cancellationToken);
        var successor = await cluster.Agency.WaitForLeaderAsync(cancellationToken: cancellationToken);
        view.Say($"The new leader is {successor.Name}.");
        await leader.RestartAsync(cancellationToken);
        await cluster.WaitUntilHealthyAsync(cancellationToken: cancellationToken);
    }
}
