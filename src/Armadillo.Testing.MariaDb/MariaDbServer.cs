using Armadillo.Testing.MariaDb.Copies;
using Armadillo.Testing.MariaDb.Reset;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb;

/// <summary>A running MariaDB server. After each test that asks for it, the whole server is reset to its baseline.</summary>
[ExclusiveAccess]
public sealed class MariaDbServer
{
    private readonly TestDatabases _databases;

    internal MariaDbServer(Instance instance, MariaDbBaseline baseline)
    {
        Instance = instance;
        _databases = new TestDatabases(instance);
        Baseline = baseline;
    }

    /// <summary>The process: kill it, suspend it, read its log.</summary>
    public Instance Instance { get; }

    /// <summary>Connection string for MySqlConnector, to the database <c>app</c>.</summary>
    public string ConnectionString => Instance.Access["connectionString"];

    internal MariaDbBaseline Baseline { get; }

    internal async Task<TestMariaDb> CreateDatabaseAsync(CancellationToken cancellationToken)
    {
        var name = await _databases.CreateAsync(cancellationToken).ConfigureAwait(false);
        return new TestMariaDb(name, _databases.GetConnectionString(name));
    }

    internal Task DropDatabaseAsync(TestMariaDb database) => _databases.DropAsync(database.Name, CancellationToken.None);

    /// <summary>Returns the running queries, and the slow ones since the start.</summary>
    internal async Task<IReadOnlyList<string>> DescribeQueriesAsync(CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(Instance, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        var queries = await session.QueryAsync(
            """
            SELECT concat('running for ', time_ms, ' ms, ', state), info FROM information_schema.processlist
                WHERE info IS NOT NULL AND id <> connection_id();
            SELECT concat(start_time, ' took ', query_time, ' in ', db), sql_text FROM mysql.slow_log ORDER BY start_time DESC LIMIT 200
            """,
            cancellationToken).ConfigureAwait(false);
        return [.. queries.Select(query => $"{query[0]}: {query[1]}")];
    }
}
