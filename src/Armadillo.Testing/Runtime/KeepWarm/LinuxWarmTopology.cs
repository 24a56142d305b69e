using System.Runtime.Versioning;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Identity;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Specs;
using Armadillo.Testing.Topologies;
using Armadillo.Testing.Workspaces;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Standby;

/// <summary>Leaves the servers with their guardian, which waits for another host.</summary>
/// <param name="fixture">The fixture whose servers wait.</param>
/// <param name="source">Its spec.</param>
/// <param name="duration">How long the servers wait for the next run.</param>
/// <param name="services">What plans and starts topologies.</param>
/// <param name="launcher">Starts the processes.</param>
/// <param name="writeLine">Shows why something was not possible.</param>
[SupportedOSPlatform("linux")]
internal sealed class LinuxWarmTopology(
    Type fixture, ITopologySpec source, TimeSpan duration, WarmServices services, LinuxProcessLauncher launcher, Action<string> writeLine)
    : WarmTopology
{
    private readonly Lock _lock = new();
    private Task<Started?>? _start;

    private IContainerEngine Engine => services.Topologies.Provider.GetRequiredService<IContainerEngine>();

    /// <inheritdoc/>
    public override async Task<Topology?> TakeOverAsync(TopologySpec spec, Action<Topology> onCreated, CancellationToken cancellationToken)
    {
        var entries = WarmEntry.List().Where(entry => entry.Project == AppContext.BaseDirectory && entry.Name == spec.Name).ToList();
        if (entries.Count == 0 || FindObstacle(spec) is not null)
        {
            return null;
        }

        IReadOnlyDictionary<string, string> fingerprint;
        try
        {
            fingerprint = WarmInputs.Describe(source);
        }
        catch (Exception e) when (e is NotSupportedException or IOException or UnauthorizedAccessException or SpecException)
        {
            WriteReason(spec, e.GetFirstLine());
            return null;
        }

        var differences = entries.ConvertAll(entry => StoredFingerprint.FindDifference(entry.Spec, fingerprint));
        if (entries.Where((_, i) => differences[i] is null).FirstOrDefault(entry => entry.TryTake()) is { } match)
        {
            return await ContinueAsync(match, spec, onCreated, cancellationToken).ConfigureAwait(false);
        }

        // Equal fixtures can share servers, but those of another one may still fit it.
        foreach (var (entry, difference) in entries.Zip(differences).Where(pair => pair.First.Fixture == fixture.FullName && pair.Second is not null))
        {
            entry.End();
            WriteReason(spec, $"{difference} has changed");
        }

        return null;
    }

    /// <inheritdoc/>
    public override void StartForNextRun()
    {
        lock (_lock)
        {
            _start ??= Task.Run(StartAsync);
        }
    }

    /// <inheritdoc/>
    public override async Task HandOverAsync()
    {
        if (_start is not null && await _start.ConfigureAwait(false) is { Topology: var topology } started)
        {
            try
            {
                await HandOverAsync(started).ConfigureAwait(false);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException or ProcessLaunchException)
            {
                WriteProblem(topology.Name, e);
            }
        }
    }

    /// <summary>Returns why the servers of a spec cannot outlive this process; null when they can.</summary>
    private string? FindObstacle(TopologySpec spec) =>
        spec.Instances.Any(instance => !instance.IsLaunched) ? "the servers are run by others"
        : spec.Instances.FirstOrDefault(instance => instance.HasFailurePoints) is { } application
            ? $"{application.Name} asks the test process at its failure points"
        : services.Topologies.LifecycleOptions.LinksAllConnectionsOf(spec)
            ? $"with {nameof(spec.AllowLinkFaults)} or {nameof(IFaults)} the servers communicate through the test process"
        : services.Topologies.LifecycleOptions.AllowDiskFaults
            ? $"with {nameof(LifecycleOptions.AllowDiskFaults)} the disks of the servers belong to the test process"
        : spec.Instances.Any(instance => instance.Container?.Network == ContainerNetwork.SharedNamespace)
            ? $"with {nameof(ContainerNetwork.SharedNamespace)} the servers communicate through the test process"
        : CopyConflicts.Find(spec);

    private async Task HandOverAsync(Started started)
    {
        var topology = started.Topology;
        var completed = topology.Instances.Where(instance => instance.Parts.HasCompleted).ToList();
        if (topology.Instances.Except(completed).Any(instance => instance.Parts.Run is not { Process.IsRunning: true }))
        {
            // One has crashed. No test has used it, so none fails.
            await topology.StopAsync().ConfigureAwait(false);
            return;
        }

        var entry = new WarmEntry
        {
            Name = topology.Name,
            ServerDescription = topology.ServerDescription,
            Project = AppContext.BaseDirectory,
            Fixture = fixture.FullName!,
            Directory = topology.Workspace.Directory,
            Guardian = await launcher.GetGuardianAsync().ConfigureAwait(false),
            Until = services.Time.GetUtcNow() + duration,
            CompletedServers = [.. completed.Select(instance => instance.Name)],
            Servers = [.. topology.Instances.Except(completed)
                .Select(instance => (instance.Name, Process: instance.Parts.Run?.Process as LinuxServerProcess))
                .Where(server => server.Process is not null)
                    .Select(server => new WarmServer(server.Name, server.Process!.Id, server.Process.Identity, server.Process.Marker))],
            Ports = topology.Instances.ToDictionary(instance => instance.Name, instance => instance.Plan.Allocation.Ports),
            LinkPorts = topology.Instances.Select(instance => instance.Plan.Allocation).Where(server => server.HasClientLink)
                .ToDictionary(server => server.Name, server => server.ClientPort),
            Spec = started.Spec,
            Plan = started.Plan,
        };

        WarmEntry.CreateDirectory();
        await topology.DetachAsync().ConfigureAwait(false);
        entry = entry with { Containers = topology.Parts.Containers.Detach() };
        try
        {
            await launcher.KeepAsync(duration, entry.Directory, entry.Path).ConfigureAwait(false);
        }
        catch
        {
            // The servers end with the launcher, and the next run deletes their directory.
            WorkspaceLock.TakeOver(entry.Directory).Dispose();
            throw;
        }

        try
        {
            entry.Write();
        }
        catch
        {
            entry.Refuse();
            throw;
        }
    }

    private async Task<Started?> StartAsync()
    {
        var spec = source.ToTopologySpec();
        try
        {
            if (FindObstacle(spec) is { } obstacle)
            {
                throw new NotSupportedException(obstacle);
            }

            if (spec.Instances.Any(instance => instance.Container is not null)
                && !await Engine.CanKeepContainersAsync().ConfigureAwait(false))
            {
                throw new NotSupportedException("the container engine does not run on this machine, or has a network of its own");
            }

            // Before the start, because files may be edited while the tests run.
            var fingerprint = WarmInputs.Describe(source);
            var topology = await services.Starter.StartAsync(spec).ConfigureAwait(false);
            return new Started(topology, fingerprint, await DescribeAsync(topology.Plan).ConfigureAwait(false));
        }
        catch (Exception e)
        {
            WriteProblem(spec.Name, e);
            return null;
        }
    }

    private async Task<Topology?> ContinueAsync(
        WarmEntry entry, TopologySpec spec, Action<Topology> onCreated, CancellationToken cancellationToken)
    {
        WarmLauncher? servers = null;
        IContainerLauncher? containers = null;
        Workspace? workspace = null;
        TopologyPlan? plan = null;
        try
        {
            servers = await WarmLauncher.TakeOverAsync(
                entry.Path + ".sock", entry.Servers, entry.CompletedServers, launcher, services.Time).ConfigureAwait(false);
            if (entry.Containers is { } running)
            {
                // Builds or pulls as a start would do, so that the ids of the images show a change.
                var specs = spec.Instances.Select(instance => instance.Container).OfType<ContainerSpec>().ToList();
                await Engine.EnsureImagesAsync(specs, line => writeLine($"[{spec.Name}] {line}"), cancellationToken).ConfigureAwait(false);
                containers = await Engine.CreateLauncherAsync(entry.Name, running).ConfigureAwait(false);
            }

            workspace = services.Workspaces.TakeOver(entry.Directory);
            var earlier = new EarlierServers(workspace, entry.Ports, entry.LinkPorts);
            plan = await services.Planner
                .PlanAsync(spec, () => services.Topologies.CreateDeadlines().Within(spec.StartTimeout), cancellationToken, earlier)
                .ConfigureAwait(false);
            if (StoredFingerprint.FindDifference(entry.Plan, await DescribeAsync(plan).ConfigureAwait(false)) is { } difference)
            {
                throw new NotSupportedException($"{difference} has changed");
            }

            var topology = await services.Starter.ContinueAsync(plan, servers, containers, onCreated, cancellationToken)
                .ConfigureAwait(false);
            if (entry.Containers is not null)
            {
                // Not earlier: only the old guardian knows the engine for certain.
                await servers.StopGuardingContainersAsync(entry.Containers.Label).ConfigureAwait(false);
            }

            return topology;
        }
        catch (Exception e)
        {
            if (containers is not null)
            {
                // The guardian deletes what this cannot delete.
                await containers.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            if (servers is not null)
            {
                await servers.DisposeAsync().ConfigureAwait(false);
            }

            plan?.ReleasePorts();
            Delete(workspace, entry.Directory);
            cancellationToken.ThrowIfCancellationRequested();
            WriteReason(spec, e.GetFirstLine());
            return null;
        }
    }

    /// <summary>Describes a plan with its images, because a name can mean another one now.</summary>
    private async Task<IReadOnlyDictionary<string, string>> DescribeAsync(TopologyPlan plan)
    {
        var parts = new Dictionary<string, string>(WarmInputs.Describe(plan));
        foreach (var instance in plan.Instances.Where(instance => instance.Container is not null))
        {
            var image = instance.Container!.Spec.Image;
            parts[$"the image {image}"] = await Engine.GetImageIdAsync(image).ConfigureAwait(false) ?? "";
        }

        return parts;
    }

    /// <summary>Deletes the directory of servers that cannot be used, unless their guardian has done it.</summary>
    private void Delete(Workspace? workspace, string directory)
    {
        try
        {
            if (Directory.Exists(directory))
            {
                (workspace ?? services.Workspaces.TakeOver(directory)).DeleteDespiteKeepReason();
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The guardian is about to delete it, or a later run does.
        }
    }

    private void WriteProblem(string topology, Exception exception) =>
        writeLine($"[{topology}] Tests:KeepWarm has no effect: {exception.GetFirstLine()}");

    private void WriteReason(TopologySpec spec, string reason) => writeLine($"[{spec.Name}] Tests:KeepWarm is skipped: {reason}");

    /// <summary>The topology with what its spec and plan were at the start.</summary>
    private sealed record Started(Topology Topology, IReadOnlyDictionary<string, string> Spec, IReadOnlyDictionary<string, string> Plan);
}

/// <summary>What a <see cref="WarmTopology"/> needs from the service container of its fixture.</summary>
internal sealed record WarmServices(
    TopologyStarter Starter, TopologyPlanner Planner, TopologyServices Topologies, WorkspaceRoot Workspaces, TimeProvider Time);
