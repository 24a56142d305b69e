using System.Collections.Concurrent;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Collects the servers that the applications of a run have used. All fixtures of one application count together.</summary>
internal sealed class ServerUses
{
    private readonly ConcurrentDictionary<(Type Application, string Server), string> _fixtureNames = [];
    private readonly ConcurrentDictionary<(Type Application, string Server), bool> _used = [];

    public void NoteOffered(Type application, string server, string fixture) => _fixtureNames.TryAdd((application, server), fixture);

    public void NoteUsed(Type application, string server) => _used[(application, server)] = true;

    public bool WasUsed(Type application, string server) => _used.ContainsKey((application, server));

    public List<string> DescribeUnused() =>
    [
        .. from offer in _fixtureNames
           where !_used.ContainsKey(offer.Key)
           let server = offer.Key.Server
           orderby offer.Value, server
           select $"[{offer.Value}] The application has never connected to {server} in this run. If the tests need that server, "
               + $"check that the application reads ConnectionStrings:{server}, or set its key in Settings.",
    ];
}
