using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Logging;
using Npgsql;
using Xunit;

namespace Scenarios;

public sealed class Votes() : PostgresFixture(SqlMigration.FromSql("""
    CREATE TABLE votes (note text);
    CREATE TABLE queued_votes (note text);
    CREATE TABLE totals AS SELECT 0 AS votes;
    """));

/// <summary>A route that is over with its response for one request, and leaves a racy update behind for another.</summary>
public sealed class LateWork(Votes votes) : IClassFixture<Votes>, IAsyncLifetime
{
    private readonly NpgsqlDataSource _database = NpgsqlDataSource.Create(votes.ConnectionString);
    private WebApplication _app = null!;
    private Task _counting = Task.CompletedTask;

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
