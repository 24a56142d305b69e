namespace Armadillo.Testing.Kits;

/// <summary>
/// The running servers of one kit in the topology of a fixture, as the kit's own type. The same objects until another topology replaces a crashed one. The services of a
/// kit take it as a constructor parameter.
/// </summary>
/// <typeparam name="TServer">The kit's type, for example <c>RedisServer</c>.</typeparam>
public sealed class KitServers<TServer> : IKitServers, IAsyncDisposable
    where TServer : class
{
    private readonly Lock _lock = new();
    private readonly ITopologyAccessor _accessor;
    private readonly Func<Topology, IEnumerable<KeyValuePair<string, TServer>>> _create;
    private readonly Func<TServer, ValueTask> _closeAsync;
    private readonly List<TServer> _created = [];
    private Topology? _topology;
    private IReadOnlyList<KeyValuePair<string, TServer>> _current = [];

    internal KitServers(ITopologyAccessor accessor, Func<Topology, IEnumerable<KeyValuePair<string, TServer>>> create, Func<TServer, ValueTask> closeAsync)
    {
        _accessor = accessor;
        _create = create;
        _closeAsync = closeAsync;
    }

    /// <summary>All servers of this kind, in the order of the spec.</summary>
    /// <exception cref="InvalidOperationException">No fixture runs a topology in this service container.</exception>
    public IReadOnlyList<TServer> All => [.. GetCurrent().Select(server => server.Value)];

    /// <summary>The only server of this kind.</summary>
    /// <exception cref="InvalidOperationException">There is none, or more than one; the message names them.</exception>
    public TServer Only => GetCurrent() is [var server] ? server.Value : throw new InvalidOperationException(
        $"'{_accessor.Topology.Name}' has {(_current.Count == 0 ? "no" : "more than one")} {typeof(TServer).Name}{(_current.Count == 0 ? "" : $": {ListNames()}. Ask for the fixture, and choose one with GetServer<{typeof(TServer).Name}>(name)")}.");

    /// <summary>A server by the name that its spec gives it.</summary>
    /// <exception cref="KeyNotFoundException">There is no such server; the message lists the names.</exception>
    public TServer this[string name] => GetCurrent().FirstOrDefault(server => server.Key == name).Value
        ?? throw new KeyNotFoundException($"No {typeof(TServer).Name} is named '{name}'. There are: {ListNames()}.");

    Type IKitServers.ServerType => typeof(TServer);

    object? IKitServers.OnlyServer => GetCurrent() is [var server] ? server.Value : null;

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (var server in _created)
        {
            await _closeAsync(server).ConfigureAwait(false);
        }
    }

    private string ListNames() => string.Join(", ", _current.Select(server => server.Key));

    /// <summary>Returns what stands before the leftovers of a server.</summary>
    internal string GetItemPrefix(string name) => GetCurrent().Count == 1 ? "" : $"{name}: ";

    /// <summary>All servers of this kind with their names.</summary>
    internal IReadOnlyList<KeyValuePair<string, TServer>> GetCurrent()
    {
        lock (_lock)
        {
            if (_topology != _accessor.Topology)
            {
                _topology = _accessor.Topology;
                _current = [.. _create(_topology)];
                _created.AddRange(_current.Select(server => server.Value));
            }

            return _current;
        }
    }
}

/// <summary>Finds the servers of a kit for a test class that asks for their type.</summary>
internal interface IKitServers
{
    Type ServerType { get; }

    /// <summary>The server; <see langword="null"/> when there is none or more than one.</summary>
    object? OnlyServer { get; }
}
