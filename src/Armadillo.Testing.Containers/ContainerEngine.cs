using System.Collections.Concurrent;
using System.Globalization;
using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Containers.Images;
using Armadillo.Testing.Containers.Launch;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Containers;

/// <summary>The connection of one service provider to Docker or Podman. It is opened when the first topology needs it.</summary>
internal sealed class ContainerEngine(IServiceProvider services) : IContainerEngine, IAsyncDisposable
{
    /// <summary>Podman starts other programs to find its version, which takes seconds on a busy machine.</summary>
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    private readonly ContainerOptions _options = services.GetRequiredService<IOptions<ArmadilloOptions>>().Value.Containers;
    private readonly string _rootDirectory = services.GetRequiredService<IOptions<ArmadilloOptions>>().Value.RootDirectory ?? Path.GetTempPath();
    private readonly TimeProvider _time = services.GetRequiredService<TimeProvider>();
    private readonly ILogger _logger = services.GetRequiredService<ILoggerFactory>().CreateLogger<ContainerEngine>();
    private readonly IProcessLauncher _processLauncher = services.GetRequiredService<IProcessLauncher>();
    private readonly ConcurrentDictionary<string, Lazy<Task>> _imageTasks = new(StringComparer.Ordinal);
    private readonly Lock _lock = new();
    private Task<EngineConnection>? _connectionTask;
    private Task _cleanupTask = Task.CompletedTask;
    private ContainerGuard? _guard;
    private ShellGuardian? _shellGuardian;
    private EngineTunnel? _tunnel;

    /// <inheritdoc/>
    public async Task EnsureImagesAsync(IReadOnlyList<ContainerSpec> containers, Action<string> report, CancellationToken cancellationToken)
    {
        var connection = await ConnectAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(containers.OrderBy(container => container.Build is null).DistinctBy(container => container.Image)
            .Select(container => EnsureImageAsync(connection, container, report, cancellationToken))).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task<bool> CanKeepContainersAsync() =>
        (await ConnectAsync().ConfigureAwait(false)).HasNetworkOfThisMachine && _guard is not null;

    /// <inheritdoc/>
    public async Task<IContainerLauncher> CreateLauncherAsync(string topology, WarmContainers? running = null)
    {
        var connection = await ConnectAsync().ConfigureAwait(false);
        if (HostPlatform.IsLinux && running is not null && _guard is { } guard)
        {
            await guard.AddAsync(running.Label).ConfigureAwait(false);
        }

        return new ContainerLauncher(connection, topology, _time, running);
    }

    /// <inheritdoc/>
    public async Task<bool> IsHostNetworkLocalAsync()
    {
        try
        {
            return (await ConnectAsync().ConfigureAwait(false)).HasNetworkOfThisMachine;
        }
        catch (ProcessLaunchException)
        {
            return true;
        }
    }

    /// <inheritdoc/>
    public async Task<EngineMachine> DescribeMachineAsync()
    {
        var connection = await ConnectAsync().ConfigureAwait(false);
        return new EngineMachine(connection.Address.Endpoint, connection.SeparateMemory, connection.HasNetworkOfThisMachine);
    }

    /// <inheritdoc/>
    public async Task<string?> GetImageIdAsync(string image)
    {
        try
        {
            return await new ImageStore(await ConnectAsync().ConfigureAwait(false), _options, _time).GetImageIdAsync(image).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ProcessLaunchException || EngineError.IsEngineError(e))
        {
            // The start reports it.
            return null;
        }
    }

    /// <summary>Closes the connection.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_connectionTask is not null)
        {
            await ((Task)_connectionTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_connectionTask.IsCompletedSuccessfully)
            {
                var connection = await _connectionTask.ConfigureAwait(false);
                if (!connection.HasUndeletedResources)
                {
                    _shellGuardian?.StopGuarding();
                    if (HostPlatform.IsLinux && _guard is { } guard)
                    {
                        await guard.ReleaseAsync(connection.HasWarmContainers ? connection.ConnectionLabel : null).ConfigureAwait(false);
                    }
                }

                _shellGuardian?.Dispose();
                await _cleanupTask.WaitAsync(ContainerLauncher.EngineTimeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                connection.Client.Dispose();
                await CloseTunnelAsync().ConfigureAwait(false);
            }
        }
    }

    private async Task CloseTunnelAsync()
    {
        if (_tunnel is { } tunnel)
        {
            await tunnel.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Makes an image available, once for all topologies that start at the same time.</summary>
    private async Task EnsureImageAsync(EngineConnection connection, ContainerSpec container, Action<string> report, CancellationToken cancellationToken)
    {
        if (_imageTasks.TryGetValue(container.Image, out var previous) && previous.IsValueCreated && previous.Value.IsFaulted)
        {
            // It failed after its topology had given up.
            _ = _imageTasks.TryRemove(KeyValuePair.Create(container.Image, previous));
        }

        var work = _imageTasks.GetOrAdd(container.Image, _ => new Lazy<Task>(() => new ImageStore(connection, _options, _time).EnsureAvailableAsync(container, report)));
        try
        {
            await work.Value.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            // A built image is reused for this run. Others are checked again: an image may have been deleted, or a failed one fixed.
            if (container.Build is null || work.Value.IsFaulted)
            {
                _ = _imageTasks.TryRemove(KeyValuePair.Create(container.Image, work));
            }
        }
    }

    /// <summary>The next topology retries a failed connection, because the engine may have been started since.</summary>
    private Task<EngineConnection> ConnectAsync()
    {
        lock (_lock)
        {
            return _connectionTask = _connectionTask is { IsFaulted: false } connectionTask ? connectionTask : ConnectCoreAsync();
        }
    }

    private async Task<EngineConnection> ConnectCoreAsync()
    {
        var address = EngineLocator.Find(_options.Engine);
        _tunnel = address.Endpoint.Scheme == "ssh" ? await EngineTunnel.OpenAsync(_processLauncher, address, ConnectTimeout, _time).ConfigureAwait(false) : null;
        var client = EngineClient.Create(_tunnel?.GetLocalAddress(address) ?? address);
        string? versionNumber = null;
        try
        {
            var clock = Deadline.GetClock(TimeProvider.System);
            var version = await client.System.GetVersionAsync().WaitAsync(ConnectTimeout, clock).ConfigureAwait(false);
            versionNumber = version.Version;
            var apiVersion = EngineClient.ChooseApiVersion(version);
            if (apiVersion is not null)
            {
                client.Dispose();
                client = EngineClient.Create(_tunnel?.GetLocalAddress(address) ?? address, apiVersion);
            }

            var information = await client.System.GetSystemInfoAsync().WaitAsync(ConnectTimeout, clock).ConfigureAwait(false);
            var hostAccess = address.Endpoint.Scheme == "unix"
                ? await OwnContainer.FindHostAccessAsync(client, _rootDirectory).WaitAsync(ConnectTimeout, clock).ConfigureAwait(false)
                : null;
            EngineConnection connection;
            if (HostPlatform.IsLinux && _processLauncher is LinuxProcessLauncher launcher && await address.ResolveAsync().ConfigureAwait(false) is { } socket)
            {
                var guard = new ContainerGuard(launcher, socket, apiVersion is null ? "" : $"/v{apiVersion}");
                connection = new EngineConnection(client, address, version, information, hostAccess, HostLabels.Create(
                    await guard.GetGuardianAsync().ConfigureAwait(false)));
                await guard.AddAsync(connection.ConnectionLabel).ConfigureAwait(false);
                _guard = guard;
            }
            else
            {
                connection = new EngineConnection(client, address, version, information, hostAccess, HostLabels.Create());
                _shellGuardian = ShellGuardian.TryStart(address, connection.ConnectionLabel);
            }

            await connection.ResolveHostAsync().ConfigureAwait(false);
            connection.IsNearby |= _options.IsEngineNearby;
            _cleanupTask = new AbandonedResources(client, _time.GetUtcNow(), _logger).DeleteAsync();
            return connection;
        }
        catch (Exception e)
        {
            client.Dispose();
            await CloseTunnelAsync().ConfigureAwait(false);
            if (!EngineError.IsEngineError(e))
            {
                throw;
            }

            var reason = e is TimeoutException ? string.Create(CultureInfo.InvariantCulture, $"no answer in {ConnectTimeout.TotalSeconds:0} s") : EngineError.Describe(e);
            var advice = e is TimeoutException && versionNumber is not null
                ? EngineError.ExplainHang(versionNumber)
                : "Start it, or set DOCKER_HOST to the address of another one.";
            throw new ProcessLaunchException($"The container engine at {address} does not answer: {reason}. {advice}", e);
        }
    }
}
