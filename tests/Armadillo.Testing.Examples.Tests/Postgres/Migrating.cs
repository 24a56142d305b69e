using System.Net;
using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RequestFailures;
using Microsoft.AspNetCore.Mvc.Testing;
using Npgsql;

namespace Examples.Postgres.Migrating;

public sealed class FromTestcontainersTests
{
    private readonly PostgresFixture _postgres = new() { InitialSpec = new() { Database = "shop", User = "clerk", Superuser = true } };

    [Fact]
    public async Task The_server_has_the_names_of_the_container()
    {
        await using var postgres = _postgres;
        await postgres.StartAsync();
        await using var source = NpgsqlDataSource.Create(postgres.ConnectionString);
        await using var names = source.CreateCommand("SELECT current_user || '@' || current_database()");

        Assert.Equal("clerk@shop", await names.ExecuteScalarAsync());
    }
}

public sealed class MigratesAtStartupTests
{
    #region docs/start/migrating.md
    private readonly PostgresFixture _postgres = new()
    {
        BaselineApplication = db => new WebApplicationFactory<Program>()
            .WithWebHostBuilder(builder => builder.UseSetting("ConnectionStrings:Shop", db.ConnectionString)),
    };
    #endregion

    [Fact]
    public async Task The_baseline_has_the_tables_of_the_application()
    {
        await using var postgres = _postgres;
        await postgres.StartAsync();
        await using var source = NpgsqlDataSource.Create(postgres.ConnectionString);
        await using var count = source.CreateCommand("SELECT count(*) FROM orders");

        Assert.Equal(0L, await count.ExecuteScalarAsync());
    }
}

#region docs/start/migrating.md
public sealed class ShopHost() : WebFixture<Program>(new PostgresSpec { Name = "Shop" });
#endregion

public sealed class OwnResetTests(ShopHost shop)
{
    [Fact]
    public async Task A_reset_removes_the_order()
    {
        using var client = shop.CreateClient();
        (await client.PostAsync("/orders", null)).EnsureSuccessStatusCode();

        await shop.ResetAsync();

        Assert.Equal("0", await client.GetStringAsync("/orders"));
    }
}

#region docs/start/concepts.md
public sealed class OrderTests(ShopHost shop, IFaults faults)
{
    private readonly HttpClient _client = shop.CreateClient();

    [Fact]
    public async Task A_deadlock_is_a_server_error()
    {
        await shop.Topology["Shop"].FailurePoints.SetAsync(Requests.Writing("orders"), PostgresErrors.Deadlock.Once());

        Assert.Equal(HttpStatusCode.InternalServerError, (await _client.PostAsync("/orders", null)).StatusCode);
    }

    [Fact]
    public async Task A_broken_connection_is_a_server_error()
    {
        await faults.ResetConnectionsAsync(shop.Topology["Shop"].Connections.Requests());

        Assert.Equal(HttpStatusCode.InternalServerError, (await _client.PostAsync("/orders", null)).StatusCode);
    }

    [Fact]
    public async Task The_list_of_orders_takes_one_query()
    {
        var sent = await shop.RecordRequestsAsync(() => _client.GetStringAsync("/orders"));

        sent.AssertAtMost(1, Requests.Reading());
    }

    [Fact]
    public Task Two_orders_do_not_race() => shop.Servers.SweepRacesAsync(token => _client.PostAsync("/orders", null, token));
}
#endregion
