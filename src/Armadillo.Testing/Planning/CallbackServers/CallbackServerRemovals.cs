using System.Collections.Concurrent;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.CallbackServers;

/// <summary>Remembers the servers of which something remains after their stop, and removes that when the service container ends.</summary>
/// <remarks>A container can be started again, but not after it has been deleted. So a fresh topology needs it to stay.</remarks>
internal sealed class CallbackServerRemovals : IAsyncDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    private readonly ConcurrentDictionary<object, CallbackServer> _servers = new();

    /// <summary>Adds a server that has just been started. One that an earlier topology has used still has its data, and is reset.</summary>
    public async Task AddAsync(CallbackServer server, CancellationToken cancellationToken)
    {
        var started = server.Current;
        if (started.Remove is null)
        {
            return;
        }

        var key = started.Handle ?? server.Name;
        var wasUsed = _servers.ContainsKey(key);
        _servers[key] = server;
        if (wasUsed && started.Reset is { } reset)
        {
            await reset(cancellationToken).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        var servers = _servers.Values.ToList();
        _servers.Clear();
        await Task.WhenAll(servers.Select(RemoveAsync)).ConfigureAwait(false);
    }

    private static Task RemoveAsync(CallbackServer server) => Callback.RunAsync(
        $"The Remove callback of {server.Name}",
        server.Current.Remove ?? (static _ => Task.CompletedTask),
        Deadline.After(_timeout, TimeProvider.System),
        CancellationToken.None);
}
