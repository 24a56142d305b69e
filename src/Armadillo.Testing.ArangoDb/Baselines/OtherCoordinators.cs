using Armadillo.Testing.ArangoDb.Data;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>The running coordinators besides the one that does the reset. They learn of a change only with their next heartbeat.</summary>
internal sealed class OtherCoordinators(ArangoTopology arango, ArangoServer server)
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);

    public List<DatabaseClient> Connect(string database) =>
    [
        .. arango.Servers.Where(other => other != server && other is { Role: ArangoRole.Coordinator, State: InstanceState.Running })
            .Select(other => new DatabaseClient(other, database)),
    ];

    /// <summary>Waits until they know a database that was created again, and its collections.</summary>
    public async Task WaitForAsync(string database, CancellationToken cancellationToken)
    {
        foreach (var other in Connect(database))
        {
            var condition = Condition.When($"every coordinator knows the restored database {database}", async (_, token) =>
            {
                var expected = await DescribeAsync(new DatabaseClient(server, database), token).ConfigureAwait(false);
                try
                {
                    var found = await DescribeAsync(other, token).ConfigureAwait(false);
                    return (found == expected, found);
                }
                catch (ArangoRequestException e)
                {
                    return (false, e.Message);
                }
            });
            await arango.Topology.WaitAsync(condition, _timeout, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<string> DescribeAsync(DatabaseClient database, CancellationToken cancellationToken)
    {
        var current = await database.GetAsync("database/current", cancellationToken).ConfigureAwait(false);
        var collections = await database.ListCollectionsAsync(cancellationToken).ConfigureAwait(false);
        return $"ID {current["result"]!["id"]}, with {string.Join(", ", collections.Order(StringComparer.Ordinal))}";
    }
}
