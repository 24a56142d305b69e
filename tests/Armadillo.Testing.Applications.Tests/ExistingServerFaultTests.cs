using System.Data.Common;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using MySqlConnector;
using Npgsql;
using RabbitMQ.Client;
using StackExchange.Redis;

namespace Armadillo.Testing.Applications.Tests;

public sealed class ExistingServerFaultTests
{
    [Theory]
    [InlineData("postgres")]
    [InlineData("mariadb")]
    [InlineData("redis")]
    [InlineData("rabbitmq")]
    public async Task The_connections_to_an_existing_server_are_disturbed_and_its_reset_is_not(string kit)
    {
        await using var owner = new TestSystem(CreateSpec(kit, existingServer: null));
        var management = owner.Topology.Instances[0].Access.GetValueOrDefault("managementUrl");
        var address = management is null ? owner.ConnectionString : $"{owner.ConnectionString}?management={new Uri(management).Port}";
        await using var guest = new LinkedSystem(CreateSpec(kit, address));
        await guest.CaptureBaselineAsync();
        var server = guest.Topology.Instances[0];
        await ConnectAsync(kit, server.Access["connectionString"]);

        var fault = await guest.Topology.Faults.RefuseConnectionsAsync(server.Connections);
        await Assert.ThrowsAnyAsync<Exception>(() => ConnectAsync(kit, server.Access["connectionString"]));
        await guest.ResetAsync();
        await fault.HealAsync();

        await ConnectAsync(kit, server.Access["connectionString"]);
        Assert.NotEqual(server.Endpoint, server.ClientEndpoint);
    }

    [Theory]
    [InlineData("postgres")]
    [InlineData("mariadb")]
    public async Task A_fault_on_an_existing_server_also_reaches_the_database_of_a_single_test(string kit)
    {
        await using var owner = new TestSystem(CreateSpec(kit, existingServer: null));
        await using var guest = new LinkedSystem(CreateSpec(kit, owner.ConnectionString));
        var connectionString = kit == "postgres"
            ? (await guest.GetServer<PostgresServer>().CreateDatabaseAsync()).ConnectionString
            : (await guest.GetServer<MariaDbServer>().CreateDatabaseAsync()).ConnectionString;
        await ConnectAsync(kit, connectionString);

        await using var fault = await guest.Topology.Faults.RefuseConnectionsAsync(guest.Topology.Instances[0].Connections);

        await Assert.ThrowsAnyAsync<DbException>(() => ConnectAsync(kit, connectionString));
    }

    private static ITopologySpec CreateSpec(string kit, string? existingServer) => kit switch
    {
        "postgres" => new PostgresSpec { ExistingServer = existingServer, Superuser = existingServer is null },
        "mariadb" => new MariaDbSpec { ExistingServer = existingServer },
        "redis" => new RedisSpec { ExistingServer = existingServer },
        _ => new RabbitMqSpec { ExistingServer = existingServer },
    };

    private static async Task ConnectAsync(string kit, string connectionString)
    {
        switch (kit)
        {
            case "postgres":
                await using (var connection = new NpgsqlConnection($"{connectionString};Pooling=false"))
                {
                    await connection.OpenAsync();
                }

                break;
            case "mariadb":
                await using (var connection = new MySqlConnection($"{connectionString};Pooling=false"))
                {
                    await connection.OpenAsync();
                }

                break;
            case "redis":
                await using (var connection = await ConnectionMultiplexer.ConnectAsync($"{connectionString},connectRetry=0"))
                {
                    await connection.GetDatabase().PingAsync();
                }

                break;
            default:
                await (await new ConnectionFactory { Uri = new Uri(connectionString) }.CreateConnectionAsync()).DisposeAsync();
                break;
        }
    }

    [AllowLinkFaults]
    private sealed class LinkedSystem(ITopologySpec server) : SystemFixture(server);
}
