using System.Collections.Concurrent;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Configuration;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Network;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Topologies;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing;

/// <summary>Starts topologies. Registered by <c>AddArmadillo()</c>; disposing the service container stops everything that it started.</summary>
public interface ITopologyStarter
{
    /// <summary>Creates the plan without starting a server. Dispose the plan to release its ports and its directory.</summary>
    /// <exception cref="SpecException">The spec is invalid, or cannot be run on this machine.</exception>
    Task<TopologyPlan> PlanAsync(TopologySpec spec, CancellationToken cancellationToken = default);

    /// <summary>Starts a topology and returns it when it is ready. Dispose the topology to stop it.</summary>
    /// <exception cref="SpecException">The spec is invalid, or cannot be run on this machine.</exception>
    /// <exception cref="TopologyStartException">The start failed; nothing is left running, and the logs are kept.</exception>
    Task<Topology> StartAsync(TopologySpec spec, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="StartAsync(TopologySpec, CancellationToken)"/>
    Task<Topology> StartAsync(ITopologySpec spec, CancellationToken cancellationToken = default);

    /// <summary>
    /// Starts a topology. The callback receives the topology before its first process starts, so it can observe all events.
    /// </summary>
    /// <exception cref="SpecException">The spec is invalid, or cannot be run on this machine.</exception>
    /// <exception cref="TopologyStartException">The start failed; nothing is left running, and the logs are kept.</exception>
    /// <exception cref="OperationCanceledException">The start was cancelled; nothing runs, the logs are kept, the message says where.</exception>
    Task<Topology> StartAsync(TopologySpec spec, Action<Topology> onCreated, CancellationToken cancellationToken = default);
}

internal sealed partial class TopologyStarter(TopologyServices services) : ITopologyStarter, IAsyncDisposable
{
    private const int MaxAttempts = 3;
    private readonly ConcurrentDictionary<Topology, byte> _topologies = new();
    private readonly ILogger _logger = new FaultTolerantLogger(services.LoggerFactory.CreateLogger("Armadillo.Testing.TopologyStarter"));

    public Task<TopologyPlan> PlanAsync(TopologySpec spec, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(spec);
        TopologyPorts.AddExistingServers(spec);
        return services.Planner.PlanAsync(spec, () => services.CreateDeadlines().Within(spec.StartTimeout), cancellationToken);
    }

    public Task<Topology> StartAsync(TopologySpec spec, CancellationToken cancellationToken = default) => StartAsync(spec, static _ => { }, cancellationToken);

    public Task<Topology> StartAsync(ITopologySpec spec, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(spec);
        var configuredSpec = spec is SystemSpec system ? SystemSettings.Apply(services.Provider, system) : spec;
        return StartAsync(configuredSpec.ToTopologySpec(), cancellationToken);
    }

    public async Task<Topology> StartAsync(TopologySpec spec, Action<Topology> onCreated, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(spec);
        ArgumentNullException.ThrowIfNull(onCreated);
        for (var attempt = 1; ; attempt++)
        {
            var plan = await PlanAsync(spec, cancellationToken).ConfigureAwait(false);
            var topology = new Topology(plan, services, Forget);
            try
            {
                return await StartOrDisposeAsync(topology, onCreated, cancellationToken).ConfigureAwait(false);
            }
            catch (TopologyStartException e) when (attempt < MaxAttempts && DescribeTakenPort(topology, e) is { } portProblem)
            {
                // A program without a lease took the port. The command lines of the other instances contain it, so the whole topology gets a fresh plan.
                LogTakenPort(spec.Name, portProblem, attempt + 1, MaxAttempts);
                topology.Workspace.DeleteDespiteKeepReason();
            }
        }
    }

    /// <summary>Continues a topology whose servers run already.</summary>
    /// <param name="plan">What they were started with.</param>
    /// <param name="servers">Hands them out. It is disposed with the topology.</param>
    /// <param name="containers">The same for those in containers; null when there are none.</param>
    /// <param name="onCreated">Gets the topology before it is ready.</param>
    /// <param name="cancellationToken">Cancels the wait until it is ready.</param>
    public Task<Topology> ContinueAsync(
        TopologyPlan plan, IProcessLauncher servers, IContainerLauncher? containers, Action<Topology> onCreated,
            CancellationToken cancellationToken)
    {
        var instanceServices = services.InstanceServices with { Launcher = servers };
        var topology =
            new Topology(plan, services with { InstanceServices = instanceServices, TakenOverContainers = containers }, async ended =>
        {
            await Forget(ended).ConfigureAwait(false);
            await servers.DisposeAsync().ConfigureAwait(false);
        });
        return StartOrDisposeAsync(topology, onCreated, cancellationToken);
    }

    private async Task<Topology> StartOrDisposeAsync(Topology topology, Action<Topology> onCreated, CancellationToken cancellationToken)
    {
        _topologies[topology] = 0;
        try
        {
            onCreated(topology);
            using var start = new StartSequence(topology.Parts, cancellationToken);
            var problems = await start.RunAsync().ConfigureAwait(false);
            return problems.Count == 0
                ? topology
                : throw start.CreateException(problems, await topology.AbortStartAsync(cancellationToken).ConfigureAwait(false));
        }
        catch
        {
            await topology.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private ValueTask Forget(Topology topology)
    {
        _topologies.TryRemove(topology, out _);
        return ValueTask.CompletedTask;
    }

    /// <summary>Describes a leased port that another program has taken; null when there is none.</summary>
    private static string? DescribeTakenPort(Topology topology, TopologyStartException failure) =>
        failure.Problems.OfType<PortException>().FirstOrDefault() is { } portException ? portException.Message : failure.Problems
            .OfType<InstanceCrashedException>()
            .Where(crash => crash.Report.IsPortConflict)
            .Select(crash => topology[crash.Report.Instance])
            .Where(instance => instance.Plan.Spec.Ports.Any(p => p.Number is null))
            .Select(instance => $"{instance.Name} found its port {instance.Endpoint} taken by another process")
            .FirstOrDefault();

    [LoggerMessage(EventId = 2, Level = LogLevel.Warning, Message = "{Topology}: {Problem}; starting on a fresh plan ({Attempt} of {Limit})")]
    private partial void LogTakenPort(string topology, string problem, int attempt, int limit);

    /// <summary>Stops the remaining topologies and reports all errors.</summary>
    public async ValueTask DisposeAsync()
    {
        var problems = new Problems();
        await Task.WhenAll(_topologies.Keys.Select(topology => problems.TryAsync(() => EndAsync(topology)))).ConfigureAwait(false);
        problems.ThrowIfAny();

        static async Task EndAsync(Topology topology)
        {
            var isReported = topology.State == TopologyState.Stopped;
            var stop = await topology.StopAsync(CancellationToken.None).ConfigureAwait(false);
            await topology.DisposeAsync().ConfigureAwait(false);
            if (stop.Problems.Count > 0 && !isReported)
            {
                throw new TopologyStopException(topology.Name, stop);
            }
        }
    }
}
