using System.Data.Common;
using System.Net.Http.Json;
using Armadillo.Testing;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Postgres.Wire;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;
using Npgsql;
using Xunit;

namespace Scenarios;

public sealed class Postgres() : PostgresFixture(SqlMigration.FromSql(Accounts.Schema));

public sealed class Maria() : SystemFixture(
    new MariaDbSpec { Name = "db", Migrations = [SqlMigration.FromSql(Accounts.Schema)], LoadTimeZones = false });

public sealed class WithoutServers
{
    [Fact]
    public void Sends_no_request()
    {
    }
}

public sealed class OnPostgres(Postgres postgres) : IClassFixture<Postgres>
{
    [Fact]
    public Task Logs_in() => SendAsync(client =>
    {
        client.DefaultRequestHeaders.Add("Authorization", $"Basic {Convert.ToBase64String("ann:Jade-Quartz"u8)}");
        client.DefaultRequestHeaders.Add("Cookie", "s=Onyx%2FQuartz");
        return client.PostAsJsonAsync("/pg/login", new Login("Amber-Quartz-Tulip"));
    });

    [Fact]
    public Task Confirms() => SendAsync(client => client.PostAsync("/pg/confirm?code=once", null));

    [Fact]
    public Task Watches() => SendAsync(client => client.PostAsync("/pg/watch", null));

    [Fact]
    public void Fails_by_itself() => Assert.Empty(postgres.ConnectionString);

    private async Task SendAsync(Func<HttpClient, Task<HttpResponseMessage>> send)
    {
        await using var database = NpgsqlDataSource.Create(postgres.ConnectionString);
        await Visit.RunAsync("/pg", database, send);
    }
}

public sealed class OnMariaDb(Maria maria) : IClassFixture<Maria>
{
    /// <summary>The second row cannot insert its account if the first has left any data.</summary>
    [Theory]
    [InlineData("first")]
    [InlineData("second")]
    public async Task Visits(string row)
    {
        await using var database = new MySqlDataSource(maria["db"].Access["connectionString"]);
        await Visit.RunAsync("/maria", database, client => client.GetAsync($"/maria/visit?row={row}"));
    }
}

/// <summary>A server without a kit, which only a callback resets.</summary>
public sealed class ForeignServer() : SystemFixture(new CallbackServerSpec("db", LaunchAsync)
{
    Protocol = new PostgresProtocol(),
    CreateConnection = values => new NpgsqlConnection(values["connectionString"]),
})
{
    private static async Task<StartedServer> LaunchAsync(CancellationToken cancellationToken)
    {
        var services = new ServiceCollection().AddArmadillo().AddPostgres().BuildServiceProvider();
        var spec = new PostgresSpec { Migrations = [SqlMigration.FromSql(Accounts.Schema)] };
        var server = (await services.GetRequiredService<ITopologyStarter>().StartAsync(spec, cancellationToken)).Instances[0];
        var database = NpgsqlDataSource.Create(server.Access["connectionString"]);
        return new StartedServer("127.0.0.1", server.Endpoint!.Port)
        {
            Values = new Dictionary<string, string> { ["connectionString"] = server.Access["connectionString"] },
            Reset = token => database.CreateCommand("DELETE FROM accounts; DELETE FROM sessions").ExecuteNonQueryAsync(token),
            Stop = _ => services.DisposeAsync().AsTask(),
        };
    }
}

public sealed class OnForeignServer(ForeignServer server) : IClassFixture<ForeignServer>
{
    [Fact]
    public async Task Visits_an_account_that_a_request_has_created()
    {
        await using var database = NpgsqlDataSource.Create(server["db"].Access["connectionString"]);
        await using var app = await Accounts.StartAsync("/foreign", database);
        await app.GetTestClient().PostAsync("/foreign/accounts", null);
        await app.GetTestClient().GetAsync("/foreign/visit");
        await app.StopAsync();
    }
}

internal static class Visit
{
    public static async Task RunAsync(string prefix, DbDataSource database, Func<HttpClient, Task<HttpResponseMessage>> send)
    {
        await using var app = await Accounts.StartAsync(prefix, database);
        await using (var command = database.CreateCommand("INSERT INTO accounts (id) VALUES (1)"))
        {
            await command.ExecuteNonQueryAsync();
        }

        using var response = await send(app.GetTestClient());
        response.EnsureSuccessStatusCode();
        await app.StopAsync();
    }
}
