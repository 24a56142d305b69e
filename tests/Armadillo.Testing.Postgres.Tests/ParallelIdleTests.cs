using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Postgres.Tests;

public sealed class ParallelIdleTests
{
    [Fact]
    public async Task A_test_waits_for_its_own_database_and_not_for_that_of_another()
    {
        await using var tests = new TestSeries<PostgresFixture>(() => new());

        await tests.RunFailingAsync<TestDatabase>(async busy =>
        {
            await using var connection = await busy.DataSource.OpenConnectionAsync();
            await using var command = connection.CreateCommand();
            command.CommandText = "BEGIN; CREATE TABLE orders ()";
            await command.ExecuteNonQueryAsync();

            await tests.RunFailingAsync<TestDatabase>(_ => tests.Fixture.WaitUntilIdleAsync());
            await Assert.ThrowsAsync<WaitTimeoutException>(() => tests.Fixture.WaitUntilIdleAsync(TimeSpan.FromMilliseconds(100)));
        });
    }
}
