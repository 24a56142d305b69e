using Armadillo.Testing.Postgres.Tests.FailurePoints;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.TestHost;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.Recordings;

[Needs("pgbouncer")]
public sealed class BackgroundWorkTests(TestDatabase database) : IClassFixture<ObservedBank>, IAsyncLifetime
{
    private WorkerHost _worker = null!;

    public async Task InitializeAsync() => _worker = await WorkerHost.StartAsync(database.ConnectionString);

    public Task DisposeAsync() => _worker.DisposeAsync().AsTask();

    [Theory]
    [InlineData(false, 1, 3)]
    [InlineData(true, 4, 0)]
    public async Task A_transaction_of_a_worker_is_left_out_with_its_untraced_commit(bool includes, int count, int backgroundCount)
    {
        var sent = await database.RecordRequestsAsync(
            () => Task.WhenAll(database.ExecuteAsync(Order), _worker.RunAsync(PayAsync)), new() { IncludeBackgroundWork = includes });

        Assert.Equal((count, backgroundCount, includes), (sent.Count, sent.BackgroundCount, sent.MayIncludeBackgroundWork));

        async Task PayAsync()
        {
            await using var connection = await OpenAsync(database.ConnectionString);
            await using var transaction = await connection.BeginTransactionAsync();
            await RunAsync(connection, Payment);
            await transaction.CommitAsync();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Beside_a_worker_only_a_connection_that_stays_in_use_fails_the_check_for_leaks(bool isKept)
    {
        await using var source = NpgsqlDataSource.Create(database.ConnectionString);
        await using var kept = source.CreateConnection();

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await using var order = source.CreateCommand(Order);
            await order.ExecuteNonQueryAsync();
            await _worker.RunAsync(async () =>
            {
                await kept.OpenAsync();
                await RunAsync(kept, "SELECT 1");
                await (isKept ? Task.CompletedTask : kept.CloseAsync());
            });
        });

        sent.AssertNoTransactionLeftOpen();
        var message = Record.Exception(sent.AssertNothingLeftOpen)?.Message ?? "";
        Assert.Matches(isKept ? "worker may hold.*AssertNoTransactionLeftOpen" : "^$", message);
    }

    [Fact]
    public async Task A_connection_that_a_worker_returns_cancels_out_no_leak()
    {
        await using var source = NpgsqlDataSource.Create(database.ConnectionString);
        await using var held = source.CreateConnection();
        await using var leaked = source.CreateConnection();
        await database.RecordRequestsAsync(() => Task.CompletedTask);
        await _worker.RunAsync(held.OpenAsync);
        var returned = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        var recording = database.RecordRequestsAsync(async () =>
        {
            await returned.Task;
            await leaked.OpenAsync();
        });
        await _worker.RunAsync(held.CloseAsync);
        returned.SetResult();

        Assert.Throws<RequestAssertionException>((await recording).AssertNothingLeftOpen);
    }

    [Fact]
    public async Task Work_without_an_execution_context_stays_in_and_the_recording_says_so()
    {
        var sent = await database.RecordRequestsAsync(() =>
        {
            using var _ = ExecutionContext.SuppressFlow();
            return Task.Run(() => database.ExecuteAsync(Order));
        });

        Assert.Single(sent);
        Assert.Contains("Background work is included for postgres", sent.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_statement_is_lost_on_a_connection_that_the_action_shares_with_a_worker()
    {
        await using var source = NpgsqlDataSource.Create($"{database.ConnectionString};Maximum Pool Size=1");

        var sent = await database.RecordRequestsAsync(() => Task.WhenAll(_worker.RunAsync(() => SendAsync(Payment)), SendAsync(Order)));

        Assert.Equal(100, sent.Where(Requests.Writing("orders")).Count);

        async Task SendAsync(string sql)
        {
            for (var count = 0; count < 100; count++)
            {
                await using var command = source.CreateCommand(sql);
                await command.ExecuteNonQueryAsync();
            }
        }
    }

    [Fact]
    public async Task The_work_of_a_request_that_was_already_open_stays_in()
    {
        var mayGoOn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseTestServer();
        await using var app = builder.Build();
        app.Run(async context =>
        {
            await context.Response.WriteAsync("begun");
            await mayGoOn.Task;
            await database.ExecuteAsync(Order);
        });
        await app.StartAsync();
        await using var stream = await app.GetTestClient().GetStreamAsync("/");

        var sent = await database.RecordRequestsAsync(() =>
        {
            mayGoOn.SetResult();
            return stream.CopyToAsync(Stream.Null);
        });

        await app.StopAsync();
        Assert.Single(sent);
    }
}
