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

[Collection(nameof(ExistingServers))]
public sealed class ExistingServerFaultTests(ExistingServers existing)
{
    [Theory]
    [InlineData("postgres")]
    [InlineData("mariadb")]
    [InlineData("redis")]
    public async Task The_connections_to_an_existing_server_are_disturbed_and_its_reset_is_not(string kit)
    {
        var address = await existing.GetAddressAsync(kit);

        await CheckAsync(kit, address);
        if (kit != "redis")
        {
            await CheckDatabaseOfTestAsync(kit, address);
        }
    }

    internal static async Task CheckAsync(string kit, string address)
    {
        await using var guest = new LinkedSystem(CreateSpec(kit, address));
        await guest.StartAsync();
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

    /// <summary>A fault also reaches the database of a single test.</summary>
    private static async Task CheckDatabaseOfTestAsync(string kit, string address)
    {
        await using var guest = new LinkedSystem(CreateSpec(kit, address));
        await guest.StartAsync();
        var connectionString = kit == "postgres"
            ? (await guest.GetServer<PostgresServer>().CreateDatabaseAsync()).ConnectionString
            : (await guest.GetServer<MariaDbServer>().CreateDatabaseAsync()).ConnectionString;
        await ConnectAsync(kit, connectionString);

        await using var fault = await guest.Topology.Faults.RefuseConnectionsAsync(guest.Topology.Instances[0].Connections);

        await Assert.ThrowsAnyAsync<DbException>(() => ConnectAsync(kit, connectionString));
    }

    private static ITopologySpec CreateSpec(string kit, string existingServer) => kit switch
    {
        "postgres" => new PostgresSpec { ExistingServer = existingServer },
        "mariadb" => ShopDatabase.CreateMariaDb() with { ExistingServer = existingServer },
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
