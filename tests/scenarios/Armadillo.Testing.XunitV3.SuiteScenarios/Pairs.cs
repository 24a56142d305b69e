using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Logging;
using Npgsql;
using Xunit;

namespace Scenarios;

public sealed class Shelves() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE shelves (free int); CREATE TABLE items (name text)"));

public sealed class Signs() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE signs (free int)"));

/// <summary>An application with two fixtures. It asks for the address of the second only when a request needs it.</summary>
public sealed class Pairs(Shelves shelves, Signs signs) : IClassFixture<Shelves>, IClassFixture<Signs>, IAsyncLifetime
{
    private WebApplication _app = null!;

    private HttpClient Client => _app.GetTestClient();

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        _app = builder.Build();
        _app.MapGet("/pair/sign", async () =>
        {
            var free = await RunAsync(shelves, "SELECT free FROM shelves");
            await RunAsync(signs, $"INSERT INTO signs VALUES ({free})");
        });
        _app.MapPut("/pair/shelf", async () =>
        {
            await RunAsync(shelves, "UPDATE shelves SET free = 9");
            await RunAsync(signs, "DELETE FROM signs");
        });
        _app.MapDelete("/pair/shelf", () => RunAsync(shelves, "DELETE FROM items; DELETE FROM shelves"));
        _app.MapPost("/pair/items", async () => await RunAsync(shelves, "SELECT free FROM shelves") is null
            ? Results.NotFound()
            : Results.Ok(await RunAsync(shelves, "INSERT INTO items VALUES ('tea')")));
        _app.MapPost("/pair/take", () => RunAsync(shelves, "UPDATE shelves SET free = free - 1"));
        await _app.StartAsync();
        await RunAsync(shelves, "INSERT INTO shelves VALUES (2)");
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    [Fact]
    public async Task Copies_a_value_to_the_other_fixture_and_changes_it()
    {
        await Client.GetAsync("/pair/sign");
        await Client.PutAsync("/pair/shelf", null);
    }

    [Fact]
    public async Task Adds_to_a_shelf_that_is_gone()
    {
        await Client.DeleteAsync("/pair/shelf");
        (await Client.PostAsync("/pair/items", null)).EnsureSuccessStatusCode();
    }

    [Fact]
    public Task Takes_twice_at_once() => Task.WhenAll(Client.PostAsync("/pair/take", null), Client.PostAsync("/pair/take", null));

    private static async Task<object?> RunAsync(PostgresFixture database, string sql)
    {
        await using var connection = new NpgsqlConnection(database.ConnectionString);
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }
}
