using Armadillo.Testing.Postgres.Wire;
using Armadillo.Testing.Testcontainers;
using DotNet.Testcontainers.Builders;
using DotNet.Testcontainers.Networks;
using Npgsql;
using Respawn;
using Testcontainers.PostgreSql;
using WireMock.RequestBuilders;
using WireMock.ResponseBuilders;
using WireMock.Server;

namespace ExternalServers;

/// <summary>A database that Testcontainers starts and Respawn resets, and a payment service that is a stub in the test process.</summary>
[ObserveConnections]
public sealed class Shop() : SystemFixture(
    new PostgreSqlBuilder("postgres:17").WithNetwork(_network).Build()
        .AsServer("db", reset: RespawnAsync, initialize: CreateTablesAsync, protocol: new PostgresProtocol()),
    new CallbackServerSpec("payments", StartPaymentsAsync))
{
    /// <summary>Needed only on an engine without a default network.</summary>
    private static readonly INetwork _network = new NetworkBuilder().Build();

    /// <summary>The idempotency key of each request that the payment service has received.</summary>
    public List<string> Charges =>
        [.. this["payments"].GetHandle<WireMockServer>().LogEntries.Select(entry => entry.RequestMessage!.Headers!["Idempotency-Key"][0])];

    private static Task CreateTablesAsync(PostgreSqlContainer database, CancellationToken cancellationToken) =>
        Checkout.ExecuteAsync(database.GetConnectionString(), "CREATE TABLE orders (id uuid PRIMARY KEY)", cancellationToken);

    private static async Task RespawnAsync(PostgreSqlContainer database, CancellationToken cancellationToken)
    {
        await using var connection = new NpgsqlConnection($"{database.GetConnectionString()};Pooling=false");
        await connection.OpenAsync(cancellationToken);
        var respawner = await Respawner.CreateAsync(connection, new RespawnerOptions { DbAdapter = DbAdapter.Postgres });
        await respawner.ResetAsync(connection);
    }

    private static Task<StartedServer> StartPaymentsAsync(CancellationToken cancellationToken)
    {
        var stub = WireMockServer.Start("http://127.0.0.1:0");
        Reset();
        return Task.FromResult(new StartedServer(new Uri(stub.Url!))
        {
            Handle = stub,
            Stop = token => Task.Run(stub.Stop, token),
            Reset = token => Task.Run(Reset, token),
        });

        void Reset()
        {
            stub.Reset();
            stub.Given(Request.Create().WithPath("/charges").UsingPost()).RespondWith(Response.Create().WithStatusCode(201));
        }
    }
}
