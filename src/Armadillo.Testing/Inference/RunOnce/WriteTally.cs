using Armadillo.Testing.Baselines;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Inference;

/// <summary>Counts how often the servers of a topology were found to have been written to. Where that is unknown, it counts too.</summary>
internal sealed class WriteTally
{
    /// <summary>The last value of each server that counts its writes.</summary>
    private readonly Dictionary<ServerBaseline, long> _counters = [];

    /// <summary>The servers whose counters have moved since <see cref="BeginAsync"/>.</summary>
    private readonly HashSet<ServerBaseline> _written = [];
    private int _serverCount;
    private TimeSpan _timeout;

    public int Count { get; private set; }

    /// <summary>Whether all servers count their writes. Those of the others show only in <see cref="AddUncounted"/>.</summary>
    public bool IsComplete => _serverCount > 0 && _counters.Count == _serverCount;

    /// <summary>Goes on counting from the present state, without the writes that the library has made to capture it.</summary>
    public async Task BeginAsync(IEnumerable<ServerBaseline> servers, TimeSpan timeout)
    {
        _counters.Clear();
        _written.Clear();
        _serverCount = 0;
        _timeout = timeout;
        foreach (var server in servers)
        {
            _serverCount++;
            if (await TryReadAsync(server).ConfigureAwait(false) is { } value)
            {
                _counters[server] = value;
            }
        }
    }

    public async Task ReadAsync()
    {
        foreach (var (server, previous) in _counters.ToList())
        {
            if (await TryReadAsync(server).ConfigureAwait(false) is not { } value)
            {
                _counters.Remove(server);
                _written.Remove(server);
            }
            else if (value != previous)
            {
                _counters[server] = value;
                _written.Add(server);
                Count++;
            }
        }
    }

    /// <summary>Counts the changes since <see cref="BeginAsync"/> that no counter explains, as if they had just happened.</summary>
    public void AddUncounted(List<ServerChange> changes) => Count += changes.Count(change => !_written.Contains(change.Server));

    private async Task<long?> TryReadAsync(ServerBaseline server)
    {
        if (server.Instance.State != InstanceState.Running)
        {
            return null;
        }

        try
        {
            using var timeout = Deadline.After(_timeout, TimeProvider.System).CreateTokenSource(CancellationToken.None);
            return await server.CountWritesAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // The set-up may have changed a password or paused the server. Its changes are found when they are saved.
            return null;
        }
    }
}
