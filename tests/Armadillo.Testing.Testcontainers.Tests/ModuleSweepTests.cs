using DotNet.Testcontainers.Builders;
using Npgsql;
using Testcontainers.PostgreSql;

namespace Armadillo.Testing.Testcontainers.Tests;

[Needs("container-engine", "postgres")]
public sealed class ModuleSweepTests
{
    [Fact]
    public async Task A_module_with_only_a_connection_factory_and_a_reset_is_swept_without_an_invariant()
    {
        const string Schema = "CREATE TABLE accounts (id int PRIMARY KEY, balance int); CREATE TABLE orders (id serial, code text)";
        await using var network = new NetworkBuilder().Build();
        var database = new PostgreSqlBuilder("postgres:17").WithNetwork(network).Build().AsServer(
            "db",
            reset: (container, token) => ExecuteAsync(container, "DELETE FROM accounts; DELETE FROM orders", token),
            initialize: (container, token) => ExecuteAsync(container, Schema, token));
        await using var system = new Servers(database with { CreateConnection = db => new NpgsqlConnection(db["connectionString"]) });
        await system.StartAsync();

        await new ModuleSweeps(system, NpgsqlFactory.Instance).RunAsync();
    }

    private static async Task ExecuteAsync(PostgreSqlContainer database, string sql, CancellationToken token)
    {
        await using var source = NpgsqlDataSource.Create(database.GetConnectionString());
        await using var command = source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync(token);
    }

    [ObserveConnections]
    private sealed class Servers(ITopologySpec server) : SystemFixture(server);
}
