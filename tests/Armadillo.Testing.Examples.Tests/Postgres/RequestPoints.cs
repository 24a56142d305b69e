using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RequestFailures;
using ExampleShop;
using Npgsql;

namespace Examples.Postgres.RequestPoints;

#region docs/faults/failure-points.md
[ObserveConnections]
public sealed class ObservedShop() : PostgresFixture(SqlMigration.FromFile("schema.sql"));

public sealed class DeadlockTests(TestDatabase database) : IClassFixture<ObservedShop>
{
    [Fact]
    public async Task An_order_that_deadlocks_is_not_stored()
    {
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), PostgresErrors.Deadlock.Once());

        var error = await Assert.ThrowsAsync<PostgresException>(() => new Orders(database.DataSource).PlaceAsync("tea", 2));

        Assert.Equal(PostgresErrorCodes.DeadlockDetected, error.SqlState);
        Assert.Equal(0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM orders"));
    }
}
#endregion

public sealed class PauseTests(TestDatabase database) : IClassFixture<ObservedShop>
{
    [Fact]
    public async Task A_later_order_overtakes_a_paused_one()
    {
        #region docs/faults/failure-points.md
        var orders = new Orders(database.DataSource);
        await using var point = await database.FailurePoints.SetAsync(Requests.Writing("orders"), Fail.Pause.Once());
        var first = orders.PlaceAsync("tea", 2);
        await point.WaitForHitAsync();

        await orders.PlaceAsync("tea", 1);   // overtakes the first order

        point.Release();
        await first;
        #endregion

        Assert.Equal(2, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM orders"));
    }
}

public sealed class ActionTests(TestDatabase database) : IClassFixture<ObservedShop>
{
    [Fact]
    public async Task A_point_during_an_action_ends_with_it()
    {
        #region docs/faults/failure-points.md
        var orders = new Orders(database.DataSource);

        await database.FailurePoints.SetDuringAsync(
            Requests.Writing("orders"),
            PostgresErrors.Deadlock.Once(),
            () => Assert.ThrowsAsync<PostgresException>(() => orders.PlaceAsync("tea", 2)));
        #endregion

        Assert.True(await orders.PlaceAsync("tea", 2));
    }

    [Fact]
    public async Task A_slow_statement_is_cancelled()
    {
        #region docs/faults/failure-points.md
        await using var point = await database.FailurePoints.SetAsync(Requests.Writing("orders"), Fail.SlowStatement());
        await using var insert = database.DataSource.CreateCommand("INSERT INTO orders (product) VALUES ('tea')");
        using var cancellation = new CancellationTokenSource();
        var running = insert.ExecuteNonQueryAsync(cancellation.Token);
        await point.WaitForHitAsync();

        await cancellation.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        #endregion

        Assert.Equal(0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM orders"));
    }
}
