using System.Threading.Channels;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Logging;
using Npgsql;
using Xunit;

namespace Scenarios;

public sealed class Pantry : PostgresFixture
{
    public Pantry() => InitialSpec = new PostgresSpec
    {
        ExcludeFromReset = ["*_seq"],
        Migrations =
        [
            SqlMigration.FromSql("""
                CREATE TABLE people (id int PRIMARY KEY, seen timestamptz, coins int, stamp text);
                CREATE TABLE jars (id int PRIMARY KEY, beans int);
                CREATE TABLE notes (id serial PRIMARY KEY, text text);
                CREATE TABLE journal (line text);
                INSERT INTO people VALUES (1, '2020-01-01', 5, 'first');
                INSERT INTO jars VALUES (1, 0);
                """),
        ],
    };
}

/// <summary>An application for each test on a database of its own. It notes each visit, and has a worker.</summary>
public sealed class Habits(TestDatabase database) : IClassFixture<Pantry>, IAsyncLifetime
{
    private readonly Channel<(string Sql, TaskCompletionSource Done)> _jobs = Channel.CreateUnbounded<(string, TaskCompletionSource)>();
    private WebApplication _app = null!;
    private Task _worker = Task.CompletedTask;
    private Task? _refresh;
    private int _exports;

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseTestServer();
        _app = builder.Build();
        _worker = Task.Run(WorkAsync);
        var visits = _app.MapGroup("/visit").AddEndpointFilter(async (context, next) =>
        {
            await RunAsync("UPDATE people SET seen = clock_timestamp()");
            return await next(context);
        });
        visits.MapPost("/beans", () => RunAsync("UPDATE jars SET beans = beans + 1"));
        visits.MapPost("/notes", async () => new { Id = await RunAsync("INSERT INTO notes (text) VALUES ('milk') RETURNING id") });
        visits.MapPost("/purchases", async () =>
        {
            await RunAsync("UPDATE people SET coins = coins - 1");
            await RunAsync("UPDATE jars SET beans = beans + 5");
        });
        visits.MapGet("/stock", () => RunAsync("SELECT beans FROM jars"));
        visits.MapGet("/export", () => ExportAsync("SELECT beans FROM jars"));
        _app.MapPost("/mapped/export", () => ExportAsync("UPDATE people SET seen = clock_timestamp(), coins = 5"));
        _app.MapPost("/stamped", async () =>
        {
            await RunAsync("UPDATE people SET stamp = gen_random_uuid()");
            await RunAsync("UPDATE jars SET beans = 9");
        });
        _app.MapPut("/jar", async () =>
        {
            await RunAsync("UPDATE jars SET beans = 7");
            await RunAsync("UPDATE people SET coins = 0");
        });
        _app.MapPost("/refresh", async () =>
        {
            await (_refresh ??= HandOverAsync("SELECT sum(beans) FROM jars"));
            await RunAsync("UPDATE jars SET beans = beans + 2");
        });
        _app.MapPost("/logged", AddAndLogErrorsAsync);
        await _app.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        _jobs.Writer.Complete();
        await _worker;
        await _app.DisposeAsync();
    }

    [Theory]
    [InlineData("POST", "/visit/beans")]
    [InlineData("POST", "/visit/notes")]
    [InlineData("POST", "/visit/purchases")]
    [InlineData("POST", "/stamped")]
    [InlineData("PUT", "/jar")]
    [InlineData("POST", "/refresh")]
    [InlineData("POST", "/logged")]
    public async Task Sends(string method, string path)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        (await _app.GetTestClient().SendAsync(request)).EnsureSuccessStatusCode();
    }

    [Theory]
    [InlineData("GET", "/visit/stock")]
    [InlineData("GET", "/visit/export")]
    [InlineData("POST", "/mapped/export")]
    [InlineData("POST", "/stamped")]
    public Task Only_visits_or_stamps(string method, string path) => Sends(method, path);

    /// <summary>Fails while another export is running, as if both wrote one file.</summary>
    private async Task<IResult> ExportAsync(string sql)
    {
        var isAlone = Interlocked.Increment(ref _exports) == 1;
        try
        {
            await RunAsync(sql);
            await RunAsync("SELECT seen FROM people");
            return isAlone ? Results.Ok() : Results.InternalServerError();
        }
        finally
        {
            Interlocked.Decrement(ref _exports);
        }
    }

    private async Task AddAndLogErrorsAsync()
    {
        try
        {
            await RunAsync("UPDATE jars SET beans = beans + 3");
        }
        catch (NpgsqlException)
        {
            await HandOverAsync("INSERT INTO journal VALUES ('no connection')");
            throw;
        }
    }

    private async Task HandOverAsync(string sql)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await _jobs.Writer.WriteAsync((sql, done));
        await done.Task;
    }

    private async Task WorkAsync()
    {
        await foreach (var (sql, done) in _jobs.Reader.ReadAllAsync())
        {
            await ((Task)RunAsync(sql)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            done.SetResult();
        }
    }

    private async Task<object?> RunAsync(string sql)
    {
        await using var command = database.DataSource.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}
