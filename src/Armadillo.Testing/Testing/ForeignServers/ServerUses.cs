using System.Collections.Concurrent;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Collects the servers that the applications of a run have used. All fixtures of one application count together.</summary>
internal sealed class ServerUses
{
    private readonly ConcurrentDictionary<(Type Application, string Server), string> _fixtureNames = [];
    private readonly ConcurrentDictionary<(Type Application, string Server), bool> _used = [];

    /// <summary>For each pooler, the warning about it; null once a client has used it.</summary>
    private readonly ConcurrentDictionary<(Type Application, string Server), string?> _poolerWarnings = [];

    public void NoteOffered(Type application, string server, string fixture) => _fixtureNames.TryAdd((application, server), fixture);

    public void NoteUsed(Type application, string server) => _used[(application, server)] = true;

    public bool WasUsed(Type application, string server) => _used.ContainsKey((application, server));

    public void NotePoolerUsed(Type application, string server) => _poolerWarnings[(application, server)] = null;

    /// <summary>Notes that an application has connected to a server past its pooler.</summary>
    /// <param name="application">The application.</param>
    /// <param name="server">The server.</param>
    /// <param name="fixture">The name of the fixture.</param>
    /// <param name="key">The key from which it has read the address; null if that is not known.</param>
    public void NoteDirectUse(Type application, FixtureServer server, string fixture, string? key) => _poolerWarnings.TryAdd(
        (application, server.Name),
        $"[{fixture}] warning: nothing has used {server.PoolerName} in this run, because the application connects directly to "
        + $"{server.Name}. To test it behind the pooler, add this to the constructor of {fixture}: "
        + $"Settings[\"{key ?? $"ConnectionStrings:{server.Name}"}\"] = \"{{{server.PoolerName}:connectionString}}\";");

    public List<string> DescribeUnused() =>
    [
        .. _poolerWarnings.Values.OfType<string>().Order(StringComparer.Ordinal),
        .. from offer in _fixtureNames
           where !_used.ContainsKey(offer.Key)
           let server = offer.Key.Server
           orderby offer.Value, server
           select $"[{offer.Value}] The application has never connected to {server} in this run. If the tests need that server, "
               + $"check that the application reads ConnectionStrings:{server}, or set its key in Settings.",
    ];
}
