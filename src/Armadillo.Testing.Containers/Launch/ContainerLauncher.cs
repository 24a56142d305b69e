using System.Collections.Concurrent;
using System.Globalization;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Starts the containers of one topology. They live until the topology ends.</summary>
/// <remarks>
/// <para>
/// Containers that are kept for the next run carry the label of the guardian that will delete them, so other runs leave them alone. Only
/// the next run notices that such a container has exited.
/// </para>
/// <para>
/// A container is another server process, and its output goes to the same files. Its exit is read from a process file descriptor, because
/// engines do not distinguish exit code 137 from SIGKILL. The client is Docker.DotNet.Enhanced, as in Testcontainers, so a project can
/// reference both libraries.
/// </para>
/// </remarks>
/// <param name="connection">The engine.</param>
/// <param name="topology">Name of the topology.</param>
/// <param name="time">Clock for exit times and waits.</param>
/// <param name="running">Containers that run already. The first launches of their instances hand them out. Default: none.</param>
internal sealed class ContainerLauncher(EngineConnection connection, string topology, TimeProvider time, WarmContainers? running = null)
    : IContainerLauncher
{
    /// <summary>Limit for engine requests that the start cannot cancel. Otherwise an engine that hangs would block the test run forever.</summary>
    internal static readonly TimeSpan EngineTimeout = TimeSpan.FromMinutes(5);

    private readonly CreatedContainers _created = new(connection, topology, running);
    private readonly ConcurrentBag<ContainerProcess> _processes = [];
    private volatile bool _disposed;

    private IContainerOperations Containers => connection.Client.Containers;

    /// <inheritdoc/>
    public async Task<IServerProcess> LaunchAsync(ProcessLaunch launch, CancellationToken cancellationToken)
    {
        try
        {
            return await LaunchWithPreferredLimitsAsync(launch, cancellationToken)
                .WaitAsync(EngineTimeout, Deadline.GetClock(time), CancellationToken.None).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw LaunchErrors.Create(launch, string.Create(CultureInfo.InvariantCulture, $"the container engine has not answered for {EngineTimeout.TotalMinutes:0} minutes. Restart it."));
        }
    }

    /// <summary>An engine without the privilege to raise its own hard limit refuses a higher one only when the container starts.</summary>
    private async Task<IServerProcess> LaunchWithPreferredLimitsAsync(ProcessLaunch launch, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(launch);
        if (launch is { Limits.OpenFiles: null, Container.Spec.PreferredOpenFiles: { } preferred } && !connection.RefusesOpenFiles)
        {
            try
            {
                var raised = launch with { Limits = launch.Limits with { OpenFiles = preferred } };
                return await LaunchCoreAsync(raised, cancellationToken).ConfigureAwait(false);
            }
            catch (ProcessLaunchException e) when (e.InnerException is { } cause
                && EngineError.Describe(cause).Contains("rlimit", StringComparison.OrdinalIgnoreCase))
            {
                connection.RefusesOpenFiles = true;
            }
        }

        return await LaunchCoreAsync(launch, cancellationToken).ConfigureAwait(false);
    }

    private async Task<IServerProcess> LaunchCoreAsync(ProcessLaunch launch, CancellationToken cancellationToken)
    {
        ObjectDisposedException.ThrowIf(_disposed, this);
        cancellationToken.ThrowIfCancellationRequested();
        var network = ResolveNetwork(launch);
        LaunchErrors.ThrowIfExposed(launch, connection);
        if (_created.TakeRunning(launch) is { } runningId)
        {
            return await TakeOverAsync(launch, network, runningId, cancellationToken).ConfigureAwait(false);
        }

        var id = await _created.GetOrCreateAsync(launch, network).ConfigureAwait(false);
        ContainerAttachments? attachments = null;
        ContainerProcess? process = null;
        try
        {
            // Attached before the start, so that the log is complete even if the program exits at once.
            var output = await ContainerOutput.AttachAsync(connection.Client, id, launch, cancellationToken).ConfigureAwait(false);
            attachments = CreateAttachments(output, launch, network);
            var startTask = Containers.StartContainerAsync(id, new ContainerStartParameters(), CancellationToken.None);
            attachments.ExitWatcher =
                connection.IsOnThisMachine ? await MainProcessFinder.FindAsync(id, startTask).ConfigureAwait(false) : null;
            _ = await startTask.ConfigureAwait(false);
            if (network == ContainerNetwork.SharedNamespace)
            {
                var publisher = await _created.Shared.GetNetworkContainerAsync(launch).ConfigureAwait(false);
                await StartRelaysAsync(launch, publisher, attachments.Relays).ConfigureAwait(false);
            }
            else if (network == ContainerNetwork.Topology && !connection.IsOnThisMachine)
            {
                await StartRelaysAsync(launch, id, attachments.Relays).ConfigureAwait(false);
            }

            if (attachments.ExitWatcher is null && HostPlatform.IsLinux)
            {
                var state = (await Containers.InspectContainerAsync(id, CancellationToken.None).ConfigureAwait(false)).State!;
                attachments.ExitWatcher = ContainerExitWatcher.TryOpen((int)state.Pid, id);
            }

            process = new ContainerProcess(connection, id, launch, time, attachments);
            await process.RunCommandsAsync(static settings => settings.StartCommands, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            if (process is null)
            {
                attachments?.Dispose();
            }

            await KillContainerAsync(id).ConfigureAwait(false);
            if (EngineError.IsEngineError(e))
            {
                throw LaunchErrors.FromEngineError(launch, e);
            }

            if (process is not null && e is InvalidOperationException)
            {
                throw LaunchErrors.Create(launch, e.Message, e);
            }

            throw;
        }

        _processes.Add(process);
        return process;
    }

    /// <summary>Continues with a container that another test host has started. What it printed since that host ended is lost.</summary>
    private async Task<IServerProcess> TakeOverAsync(
        ProcessLaunch launch, ContainerNetwork network, string id, CancellationToken cancellationToken)
    {
        try
        {
            var state = (await Containers.InspectContainerAsync(id, cancellationToken).ConfigureAwait(false)).State!;
            if (!state.Running)
            {
                // It may have had an end, such as a migration.
                return new EndedProcess(LinuxSignals.DecodeExit((int)state.ExitCode, time.GetUtcNow()));
            }

            var exitWatcher = ContainerExitWatcher.TryOpen((int)state.Pid, id)
                ?? throw LaunchErrors.Create(launch, "its process is not visible.");
            var output = await ContainerOutput.AttachAsync(connection.Client, id, launch, cancellationToken).ConfigureAwait(false);
            var attachments = CreateAttachments(output, launch, network);
            attachments.ExitWatcher = exitWatcher;
            var process = new ContainerProcess(connection, id, launch, time, attachments);
            _processes.Add(process);
            return process;
        }
        catch (Exception e) when (EngineError.IsEngineError(e))
        {
            throw LaunchErrors.FromEngineError(launch, e);
        }
    }

    private ContainerAttachments CreateAttachments(ContainerOutput output, ProcessLaunch launch, ContainerNetwork network) => new(
        output,
        HasPublishedPorts: network != ContainerNetwork.Host,
        HasOwnNetwork: () => network == ContainerNetwork.Topology && !_created.SharesNetwork(launch));

    /// <summary>Ends the program of a failed launch, which may have started. The next launch would otherwise find it running.</summary>
    private async Task KillContainerAsync(string id)
    {
        try
        {
            await Containers.KillContainerAsync(id, new ContainerKillParameters(), CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (EngineError.IsEngineError(e))
        {
            // It does not run.
        }
    }

    /// <inheritdoc/>
    public WarmContainers Detach()
    {
        connection.HasWarmContainers = true;
        foreach (var process in _processes)
        {
            process.Detach();
        }

        return _created.Describe();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        _disposed = true;
        try
        {
            await _created.DeleteAsync().WaitAsync(EngineTimeout, Deadline.GetClock(time)).ConfigureAwait(false);
            await Task.WhenAll(_processes.Select(process => process.Exited)).WaitAsync(EngineTimeout, Deadline.GetClock(time))
                .ConfigureAwait(false);
            await _created.Shared.DisposeAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException || EngineError.IsEngineError(e))
        {
            connection.HasUndeletedResources = true;
            throw new InvalidOperationException($"The containers of topology '{topology}' could not be deleted: {EngineError.Describe(e)}.", e);
        }
    }

    private ContainerNetwork ResolveNetwork(ProcessLaunch launch)
    {
        var spec = launch.Container!.Spec;
        if (spec.Network is ContainerNetwork.Host or ContainerNetwork.SharedNamespace && spec.Ports.Count > 0)
        {
            throw LaunchErrors.Create(
                launch, $"it has Ports of its own, which the network {spec.Network} cannot map. Pass {{port}} to the server instead, or use ContainerNetwork.Topology.");
        }

        return spec.Network != ContainerNetwork.Automatic ? spec.Network
            : spec.Ports.Count > 0 ? ContainerNetwork.Topology
            : connection.HasNetworkOfThisMachine ? ContainerNetwork.Host
            : ContainerNetwork.SharedNamespace;
    }

    /// <summary>Forwards the planned ports to the ports that the engine has published.</summary>
    private async Task StartRelaysAsync(ProcessLaunch launch, string publishingContainerId, List<PortRelay> relays)
    {
        var ports = await PublishedPorts.WaitAsync(() => Containers.InspectContainerAsync(publishingContainerId), launch, time)
            .ConfigureAwait(false);
        foreach (var (planned, published) in ports)
        {
            relays.Add(PortRelay.Create(planned, connection.PublishedHost, published));
        }
    }
}
