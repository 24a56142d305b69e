using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Npgsql;
using Xunit;

namespace Scenarios;

public sealed class Votes() : PostgresFixture(SqlMigration.FromSql("""
    CREATE TABLE votes (note text);
    CREATE TABLE queued_votes (note text);
    CREATE TABLE totals AS SELECT 0 AS votes;
    CREATE TABLE orders AS SELECT 'open' AS status, 'none' AS address;
    """))
{
    /// <summary>The library's default, which covers the timers of the routes. The run has a shorter one.</summary>
    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.QuietPeriod = TimeSpan.FromMilliseconds(300));
}

/// <summary>Routes that are over with their response for one request, and leave work behind for another, or from other data.</summary>
public sealed class LateWork(Votes votes) : IClassFixture<Votes>, IAsyncLifetime
{
    private readonly NpgsqlDataSource _database = NpgsqlDataSource.Create(votes.ConnectionString);
    private WebApplication _app = null!;
    private Task _counting = Task.CompletedTask;
    private int _paymentCount;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        _app = builder.Build();
        _app.MapPost("/late/votes", async (bool queued) =>
        {
            await RunAsync($"INSERT INTO {(queued ? "queued_votes" : "votes")} VALUES ('yes')");
            if (queued)
            {
                _counting = CountLaterAsync();
            }
        });
        _app.MapPost("/late/payment", () =>
        {
            Interlocked.Increment(ref _paymentCount);
            return RunAsync("UPDATE orders SET status = 'paid'");
        });
        _app.MapPut("/late/address", async () =>
        {
            var status = await RunAsync("SELECT status FROM orders");
            await RunAsync("UPDATE orders SET address = 'home'");
            if (status is "open")
            {
                _ = ExpireUnlessPaidAsync();
            }
        });
        await _app.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        await _database.DisposeAsync();
    }

    [Fact]
    public async Task Votes_at_once_and_through_a_queue()
    {
        await _app.GetTestClient().PostAsync("/late/votes?queued=false", null);
        await _app.GetTestClient().PostAsync("/late/votes?queued=true", null);
        await _counting;
    }

    [Fact]
    public async Task Pays_and_changes_the_address()
    {
        await _app.GetTestClient().PostAsync("/late/payment", null);
        await _app.GetTestClient().PutAsync("/late/address", null);
    }

    /// <summary>A payment cancels the timer, but not one that a request starts after it with a status that it has read before.</summary>
    private async Task ExpireUnlessPaidAsync()
    {
        var paymentCount = _paymentCount;
        await Task.Delay(TimeSpan.FromMilliseconds(100));
        if (_paymentCount == paymentCount)
        {
            await RunAsync("UPDATE orders SET status = 'expired'");
        }
    }

    private async Task CountLaterAsync()
    {
        await Task.Delay(TimeSpan.FromMilliseconds(50));
        await RunAsync($"UPDATE totals SET votes = {await RunAsync("SELECT votes + 1 FROM totals")}");
    }

    private async Task<object?> RunAsync(string sql)
    {
        await using var command = _database.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}
