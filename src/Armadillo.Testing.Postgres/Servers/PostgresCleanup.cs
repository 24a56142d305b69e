namespace Armadillo.Testing.Postgres.Servers;

/// <summary>Deletes the instances that a test has created, and restores the database of the fixture's application.</summary>
internal static class PostgresCleanup
{
    public static async Task RememberAsync(PostgresServer server, CancellationToken cancellationToken)
    {
        if (server.ApplicationDatabase is null && server.GetApplications().Count > 0)
        {
            server.ApplicationDatabase = await RestoredDatabase.CreateAsync(
                server, token => Task.WhenAll(server.GetApplications().Select(application => application.RestartAsync(token))), cancellationToken).ConfigureAwait(false);
        }

        await (server.ApplicationDatabase?.RememberAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
    }

    public static async Task<IReadOnlyList<string>> RestoreAsync(PostgresServer server, CancellationToken cancellationToken)
    {
        var results = new List<string>();
        foreach (var instance in server.Topology.Events.CurrentTest is { } test ? server.Instances.All.Where(instance => instance.Test == test).ToList() : [])
        {
            await instance.DeleteAsync(cancellationToken).ConfigureAwait(false);
            results.Add($"database instance {instance.InstanceName} deleted");
        }

        if (server.ApplicationDatabase is { } database && await database.RestoreAsync(cancellationToken).ConfigureAwait(false) is { } restoration)
        {
            results.Add(restoration);
        }

        return results;
    }
}
