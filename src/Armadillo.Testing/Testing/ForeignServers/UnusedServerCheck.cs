namespace Armadillo.Testing.ForeignServers;

/// <summary>
/// Finds out which servers of its fixture one application uses, and tells the <see cref="ServerUses"/> of the run, which warns of the
/// others at the end. No test fails because of this check.
/// </summary>
/// <param name="application">Identifies the application across fixtures.</param>
/// <param name="fixtureName">The name of its fixture.</param>
/// <param name="servers">The servers of that fixture. Create the check before the application starts.</param>
/// <param name="uses">Null without an adapter.</param>
/// <param name="isCopy">See <see cref="ApplicationWatch.IsCopy"/>.</param>
internal sealed class UnusedServerCheck(Type application, string fixtureName, List<FixtureServer> servers, ServerUses? uses, bool isCopy)
{
    private readonly List<FixtureServer> _unusedBeforeStart = servers.FindAll(server => !server.MayHaveHadClients);
    private volatile bool _areServicesUsed;

    /// <summary>Counts the servers that got their first client during the start of the application.</summary>
    public void NoteStarted()
    {
        servers.ForEach(server => uses?.NoteOffered(application, server.Name, fixtureName));

        // The fixture may have opened a client for the application. A copy starts beside the connections of a test.
        _unusedBeforeStart.FindAll(server => !isCopy && server.MayHaveHadClients).ForEach(NoteUsed);
    }

    /// <inheritdoc cref="ApplicationWatch.NoteServicesUsed"/>
    public void NoteServicesUsed() => _areServicesUsed = true;

    /// <summary>Counts a connection that the application has opened.</summary>
    public void NoteConnection(ObservedConnection connection) =>
        servers.FindAll(server => server.IsAt(connection.Address)).ForEach(NoteUsed);

    /// <summary>Counts the connections that a link has seen, for which the execution context cannot show the caller.</summary>
    public void NoteUsedLinks()
    {
        foreach (var server in servers.Where(server => uses?.WasUsed(application, server.Name) is false))
        {
            // Nothing shows whether a test has taken the services of a copy.
            var countsAnyClient = _areServicesUsed || isCopy || server.Product is null;
            if (countsAnyClient ? server.MayHaveHadClients : server.WasUsedByInstances)
            {
                NoteUsed(server);
            }
        }
    }

    /// <summary>
    /// Returns the servers that have had no client, although the same application has connected to theirs in other fixtures. A static field
    /// may then hold the first client. Where the driver traces its commands, <see cref="ForeignServerCheck"/> finds that instead.
    /// </summary>
    public IEnumerable<string> FindServersUsedOnlyElsewhere() =>
        from server in servers
        where server is { Product: not null, Tracing: null } && uses?.WasUsed(application, server.Name) is true
        where !server.MayHaveHadClients
        select server.Name;

    private void NoteUsed(FixtureServer server) => uses?.NoteUsed(application, server.Name);
}
