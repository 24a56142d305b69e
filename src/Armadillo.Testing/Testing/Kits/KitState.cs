namespace Armadillo.Testing.Kits;

/// <summary>Restores the data of a kit's servers after each test that could change it.</summary>
internal sealed class KitState<TServer>(
    KitServers<TServer> servers,
    Func<TServer, Instance> getInstance,
    Func<TServer, CancellationToken, Task> rememberAsync,
    Func<TServer, CancellationToken, Task<IReadOnlyList<string>>> restoreAsync) : ITestCleanup
    where TServer : class
{
    private readonly List<TServer> _stoppedServers = [];

    public Task RememberAsync(CancellationToken cancellationToken) => Task.WhenAll(servers.All.Select(server => rememberAsync(server, cancellationToken)));

    public async Task<IReadOnlyList<string>> UndoAsync(CancellationToken cancellationToken)
    {
        var results = new List<string>();
        _stoppedServers.Clear();
        foreach (var server in servers.All)
        {
            // One that the test has stopped is started only after this.
            if (getInstance(server).State == InstanceState.Running)
            {
                results.AddRange(await restoreAsync(server, cancellationToken).ConfigureAwait(false));
            }
            else
            {
                _stoppedServers.Add(server);
            }
        }

        return results;
    }

    public async Task WaitUntilRecoveredAsync(CancellationToken cancellationToken)
    {
        foreach (var server in _stoppedServers)
        {
            await restoreAsync(server, cancellationToken).ConfigureAwait(false);
        }

        _stoppedServers.Clear();
    }
}
