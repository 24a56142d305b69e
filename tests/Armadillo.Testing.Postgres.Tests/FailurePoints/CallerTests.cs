using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;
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
    public async Task Work_without_an_execution_context_hits_the_point_of_an_action()
    {
        var output = await Tests.RunAsync(() => Points.SetDuringAsync(Requests.Writing("orders"), _conflict, async () =>
            Assert.StartsWith("ERROR 40001", await ObserveAsync(() => OrderDetachedAsync(ConnectionString)), StringComparison.Ordinal)));

        Assert.Contains("by code without the execution context", output, StringComparison.Ordinal);
    }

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

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_point_says_when_only_background_work_has_hit_it(bool isInBackground)
    {
        var output = await Tests.RunAsync(async () =>
        {
            await using var worker = await WorkerHost.StartAsync(ConnectionString);
            await Points.SetAsync(Requests.Commit, _conflict);
            await Assert.ThrowsAsync<PostgresException>(() => isInBackground ? worker.RunAsync(CommitAsync) : CommitAsync());
        });

        Assert.Equal(isInBackground, output.Contains("was hit only by background work", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_hit_through_another_process_says_that_its_caller_is_unknown()
    {
        var output = await Tests.RunAsync(async () =>
        {
            await using var database = await Tests.Fixture.CreateDatabaseAsync();
            await using var pooled = await OpenAsync(database.PooledConnectionString);
            await Assert.ThrowsAsync<PostgresException>(
                () => database.FailurePoints.SetDuringAsync(Requests.Writing("orders"), _conflict, () => RunAsync(pooled, Order)));
        });

        Assert.Contains("a client that does not show its caller", output, StringComparison.Ordinal);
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

    private async Task CommitAsync()
    {
        await using var connection = await OpenAsync(ConnectionString);
        await using var transaction = await connection.BeginTransactionAsync();
        await RunAsync(connection, Order);
        await transaction.CommitAsync();
    }
}
