using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.Hosting;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.FailurePoints.ObservedBank;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

/// <summary>Whose requests hit a point.</summary>
[Needs("pgbouncer")]
[Slow]
[Collection(nameof(BankSeries))]
public sealed class CallerTests(SharedSeries<ObservedBank> series)
{
    private static readonly Fail _conflict = PostgresErrors.SerializationFailure.Once();

    private TestSeries<ObservedBank> Tests => series.Tests;

    private FailurePointSet Points => Tests.Fixture.Server.Instance.FailurePoints;

    private string ConnectionString => Tests.Fixture.ConnectionString;

    [Fact]
    public Task Work_without_an_execution_context_hits_the_point_of_an_action() => Tests.RunAsync(() => Points.SetDuringAsync(
        Requests.Writing("orders"),
        _conflict,
        async () =>
            Assert.StartsWith("ERROR 40001", await ObserveAsync(() => OrderDetachedAsync(ConnectionString)), StringComparison.Ordinal)));

    [Fact]
    public Task A_point_of_an_action_spares_other_code_even_in_an_application_that_the_action_starts() => Tests.RunAsync(async () =>
    {
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var neighbour = Task.Run(async () =>
        {
            await hasBegun.Task;
            await CommitAsync();
        });

        await Points.SetDuringAsync(Requests.Commit, PostgresErrors.SerializationFailure, async () =>
        {
            await using var worker = await WorkerHost.StartAsync(ConnectionString);
            hasBegun.SetResult();
            await Task.WhenAll(neighbour, worker.RunAsync(CommitAsync));
            await Assert.ThrowsAsync<PostgresException>(CommitAsync);
        });

        await CommitAsync();
    });

    [Fact]
    public async Task A_point_that_only_others_reach_during_its_action_fails_the_test()
    {
        var (_, problems) = await Tests.TryRunAsync(
            async () =>
            {
                await using var worker = await WorkerHost.StartAsync(ConnectionString);
                await Points.SetDuringAsync(Requests.Commit, _conflict, () => worker.RunAsync(CommitAsync));
            },
            [Tests.Fixture]);

        Assert.Contains("COMMIT: other code than the action has sent it", Assert.Single(problems).Message, StringComparison.Ordinal);
    }

    [Fact]
    public Task A_worker_uses_up_no_count_unless_the_point_includes_it() => Tests.RunAsync(async () =>
    {
        await using var worker = await WorkerHost.StartAsync(ConnectionString);

        await Points.SetAsync(Requests.Commit, _conflict);
        await worker.RunAsync(CommitAsync);
        await Assert.ThrowsAsync<PostgresException>(CommitAsync);

        await Points.SetAsync(Requests.Commit, _conflict.IncludeBackgroundWork());
        await Assert.ThrowsAsync<PostgresException>(() => worker.RunAsync(CommitAsync));
    });

    [Fact]
    public Task The_untraced_commit_of_a_worker_that_was_in_its_transaction_uses_up_no_count() => Tests.RunAsync(async () =>
    {
        await using var worker = await WorkerHost.StartAsync(ConnectionString);
        await using var connection = await OpenAsync(ConnectionString);
        var transaction = await connection.BeginTransactionAsync();
        await worker.RunAsync(() => RunAsync(connection, Order));

        var setting = Points.SetAsync(Requests.Commit, _conflict);
        await worker.RunAsync(() => transaction.CommitAsync());
        await setting;

        await Assert.ThrowsAsync<PostgresException>(CommitAsync);
    });

    [Fact]
    public Task The_test_hits_its_point_after_it_has_built_a_host() => Tests.RunAsync(async () =>
    {
        await Points.SetAsync(Requests.Commit, _conflict);
        using var host = Host.CreateEmptyApplicationBuilder(settings: null).Build();

        await Assert.ThrowsAsync<PostgresException>(CommitAsync);
    });

    [Theory]
    [InlineData(true, "COMMIT: background work has sent it")]
    [InlineData(false, "was hit only by background work")]
    public async Task A_point_that_only_a_worker_reaches_fails_the_test(bool isCounted, string cause)
    {
        var (_, problems) = await Tests.TryRunAsync(
            async () =>
            {
                await using var worker = await WorkerHost.StartAsync(ConnectionString);
                await Points.SetAsync(Requests.Commit, isCounted ? _conflict : PostgresErrors.SerializationFailure);
                await ObserveAsync(() => worker.RunAsync(CommitAsync));
            },
            [Tests.Fixture]);

        Assert.Matches($@"{cause}.*IncludeBackgroundWork\(\)", Assert.Single(problems).Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unknown_poller_that_uses_up_a_point_fails_the_test_with_a_narrower_selection(bool isNarrow)
    {
        using var stop = new CancellationTokenSource();
        var polled = new SemaphoreSlim(0);
        var polling = Task.CompletedTask;
        var (_, problems) = await Tests.TryRunAsync(
            async () =>
            {
                // Behind PgBouncer, no caller is known.
                var pooled = Tests.Fixture.Server.Queue.MainDatabase.PooledConnectionString;
                await Points.SetAsync(isNarrow ? Requests.Commit.And(Requests.Writing("orders")) : Requests.Commit, _conflict);
                polling = PollAsync(pooled);
                await polled.WaitAsync();
                Assert.Equal(isNarrow, await ObserveAsync(() => CommitAsync(pooled, Order)) != "ok");
            },
            [Tests.Fixture]);
        await stop.CancelAsync();
        await polling;
        polled.Dispose();

        const string Advice = """the commit of SELECT \* FROM payments.*Requests.Commit.And\(Requests.Writing\("orders"\)\)""";
        Assert.Matches(isNarrow ? "^$" : Advice, string.Concat(problems.Select(problem => problem.Message)));

        async Task PollAsync(string connectionString)
        {
            using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
            while (!stop.IsCancellationRequested && await timer.WaitForNextTickAsync())
            {
                await ObserveAsync(() => CommitAsync(connectionString, "SELECT * FROM payments"));
                polled.Release();
            }
        }
    }

    /// <summary>HybridCache runs a factory like this.</summary>
    private static Task OrderDetachedAsync(string connectionString)
    {
        using var suppressed = ExecutionContext.SuppressFlow();
        return Task.Run(async () =>
        {
            await using var connection = await OpenAsync(connectionString);
            await RunAsync(connection, Order);
        });
    }

    private static async Task CommitAsync(string connectionString, string sql)
    {
        await using var connection = await OpenAsync(connectionString);
        await using var transaction = await connection.BeginTransactionAsync();
        await RunAsync(connection, sql);
        await transaction.CommitAsync();
    }

    private Task CommitAsync() => CommitAsync(ConnectionString, Order);
}
