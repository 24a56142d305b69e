using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Network;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing.CallbackServers;

/// <summary>
/// A server that callbacks start, through all of its restarts in one topology. The first start is part of the plan, because the command
/// lines of other instances contain its values.
/// </summary>
internal sealed class CallbackServer : IServerLease
{
    private readonly Func<CancellationToken, Task<StartedServer>> _start;
    private volatile CallbackProcess _process;
    private bool _isLaunched;

    private CallbackServer(string name, Func<CancellationToken, Task<StartedServer>> start, StartedServer started)
    {
        Name = name;
        _start = start;
        _process = new CallbackProcess(name, started);
    }

    public string Name { get; }

    /// <summary>The result of the last start.</summary>
    public StartedServer Current => _process.Server;

    public IReadOnlyDictionary<string, string> Access => Current.Values;

    /// <summary>Why clients would bypass the link; null when they do not.</summary>
    public string? LinkObstacle => Current.AdvertisesOwnAddress ? "it tells its clients to connect to its own address" : null;

    public static async Task<CallbackServer> StartAsync(
        string name, Func<CancellationToken, Task<StartedServer>> start, CancellationToken cancellationToken) =>
        new(name, start, await CallStartAsync(start, cancellationToken).ConfigureAwait(false));

    /// <summary>Takes over the server that the plan has started. After that, starts it again.</summary>
    /// <exception cref="ProcessLaunchException">The callback has failed.</exception>
    public async Task<IServerProcess> LaunchAsync(
        string logPath, Upstream upstream, Deadline deadline, CancellationToken topologyStopping, CancellationToken cancellationToken)
    {
        if (_isLaunched)
        {
            await RestartAsync(upstream, deadline, cancellationToken).ConfigureAwait(false);
        }

        _isLaunched = true;
        _process.Watch(logPath, topologyStopping);
        return _process;
    }

    /// <summary>Refuses an operation for which the server has no callback.</summary>
    /// <param name="operation">For example <c>killed</c>.</param>
    /// <param name="callback">The name of the property of <see cref="StartedServer"/>.</param>
    /// <exception cref="NotSupportedException">It is not set.</exception>
    public void Require(string operation, string callback)
    {
        var isSet = callback switch
        {
            nameof(StartedServer.Stop) => Current.Stop is not null,
            nameof(StartedServer.Kill) => Current.Kill is not null,
            _ => Current.Suspend is not null,
        };
        if (!isSet)
        {
            throw new NotSupportedException(
                $"{Name} cannot be {operation}, because its {nameof(StartedServer)} has no {callback} callback.");
        }
    }

    /// <summary>Lets the next kill use the callback instead of a graceful stop.</summary>
    public void RequestKill() => _process.IsKillRequested = true;

    /// <summary>Releases the server, and first stops one whose topology has failed before it could.</summary>
    public async ValueTask DisposeAsync()
    {
        await _process.EndAsync().ConfigureAwait(false);
        if (Current.Release is { } release)
        {
            await release(CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static async Task<StartedServer> CallStartAsync(
        Func<CancellationToken, Task<StartedServer>> start, CancellationToken cancellationToken)
    {
        var started = await start(cancellationToken).ConfigureAwait(false)
            ?? throw new InvalidOperationException("The callback returned null.");
        if (cancellationToken.IsCancellationRequested || (started.Suspend is not null && started.Resume is null))
        {
            // Nobody else will learn of this server.
            await ((started.Release ?? started.Stop)?.Invoke(CancellationToken.None) ?? Task.CompletedTask).ConfigureAwait(false);
            await (started.Remove?.Invoke(CancellationToken.None) ?? Task.CompletedTask).ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            throw new InvalidOperationException($"Its {nameof(StartedServer)} has a Suspend callback, but no Resume callback.");
        }

        return started;
    }

    private async Task RestartAsync(Upstream upstream, Deadline deadline, CancellationToken cancellationToken)
    {
        try
        {
            var started = await Callback.RunAsync(
                "its callback", token => CallStartAsync(_start, token), deadline, cancellationToken, nameof(InstanceSpec.StartTimeout))
                .ConfigureAwait(false);
            _process = new CallbackProcess(Name, started);
            await upstream.MoveAsync(started.Endpoint, started.Values, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            await _process.EndAsync().ConfigureAwait(false);
            throw new ProcessLaunchException($"{Name} could not be started again: {e.Message}", e);
        }
    }
}
