using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RequestFailures;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Logging;
using Npgsql;
using Xunit;

namespace Scenarios;

public sealed class Counters() : PostgresFixture(SqlMigration.FromSql("""
    CREATE TABLE counters (id int PRIMARY KEY, a int NOT NULL DEFAULT 0, b int NOT NULL DEFAULT 0);
    CREATE TABLE audit (note text);
    INSERT INTO counters (id) SELECT generate_series(1, 4);
    """));

/// <summary>Requests that a sweep could overlook.</summary>
public sealed class Gaps(Counters counters) : IClassFixture<Counters>, IAsyncLifetime
{
    private readonly NpgsqlDataSource _database = NpgsqlDataSource.Create(counters.ConnectionString);
    private readonly TaskCompletionSource _entered = new();
    private readonly TaskCompletionSource _released = new();
    private WebApplication _app = null!;
    private int _gifts;

    private HttpClient Client => _app.GetTestClient();

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        _app = builder.Build();
        _app.MapPost("/gap/count", CountAsync);
        _app.MapPost("/gap/either", CountTwiceAsync);
        _app.MapPost("/gap/gift", async () =>
        {
            await RunAsync("INSERT INTO audit VALUES ('gift')");
            if (Interlocked.Increment(ref _gifts) == 1)
            {
                await RunAsync("UPDATE counters SET a = 5 WHERE id = 1");
            }
        });
        _app.MapGet("/gap/wait", () =>
        {
            _entered.TrySetResult();
            return _released.Task;
        });
        _app.MapGet("/gap/track", () => RunAsync("INSERT INTO audit VALUES ('track')"));
        _app.MapPost("/gap/memory", () => ++_gifts);
        _app.MapPost("/gap/deadlock", () => RunAsync("INSERT INTO audit VALUES ('deadlock')"));
        _app.MapPut("/gap/a/{id}", async (int id) =>
            await RunAsync($"UPDATE counters SET a = 1, b = {await RunAsync($"SELECT b FROM counters WHERE id = {id}")} WHERE id = {id}"));
        _app.MapPut("/gap/b/{id}", (int id) => RunAsync($"UPDATE counters SET b = 1 WHERE id = {id}"));
        await _app.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        await _database.DisposeAsync();
    }

    [Fact]
    public async Task Counts_in_two_ways()
    {
        await Client.PostAsync("/gap/count?id=1&restarts=true", null);
        await Client.PostAsync("/gap/count?id=2&restarts=false", null);
    }

    [Fact]
    public Task Has_one_bug_behind_another() => Client.PostAsync("/gap/either", null);

    [Fact]
    public Task Takes_a_gift_that_no_copy_gets() => Client.PostAsync("/gap/gift", null);

    [Fact]
    public Task Writes_to_memory() => Client.PostAsync("/gap/memory", null);

    [Fact]
    public async Task Sets_a_failure_point()
    {
        await counters.Server.Instance.FailurePoints.SetAsync(Requests.Writing("audit"), PostgresErrors.Deadlock);
        await Assert.ThrowsAsync<PostgresException>(() => Client.PostAsync("/gap/deadlock", null));
    }

    [Fact]
    public async Task Writes_during_another_request()
    {
        var waiting = Client.GetAsync("/gap/wait");
        await _entered.Task;
        await Client.GetAsync("/gap/track");
        _released.SetResult();
        await waiting;
    }

    [Fact]
    public async Task Changes_the_same_row_only_in_the_fourth_pair()
    {
        foreach (var path in "b/1 b/2 b/3 b/4 a/4".Split(' '))
        {
            await Client.PutAsync($"/gap/{path}", null);
        }
    }

    /// <summary>Only the way with fewer statements loses an update.</summary>
    private async Task CountAsync(int id, bool restarts)
    {
        var next = await RunAsync($"SELECT a + 1 FROM counters WHERE id = {id}");
        var value = restarts ? await RunAsync("SELECT max(id) FROM counters") : next;
        await RunAsync($"UPDATE counters SET a = {value} WHERE id = {id}");
    }

    /// <summary>Loses the update of either column. It never loses both, which only a free run would show, and only by chance.</summary>
    private async Task CountTwiceAsync()
    {
        await RunAsync($"UPDATE counters SET a = {await RunAsync("SELECT a + 1 FROM counters WHERE id = 3")} WHERE id = 3");
        var next = await RunAsync("SELECT b + 1 FROM counters WHERE id = 3");
        await RunAsync($"UPDATE counters SET b = CASE a WHEN 2 THEN {next} ELSE b + 1 END WHERE id = 3");
    }

    private async Task<object?> RunAsync(string sql)
    {
        await using var command = _database.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}
