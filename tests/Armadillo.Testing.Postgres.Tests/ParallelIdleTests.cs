using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Postgres.Tests;

[Collection(nameof(NoteServer))]
public sealed class ParallelIdleTests(SharedSeries<NoteServer> series)
{
    [Fact]
    public async Task A_test_waits_for_its_own_database_and_not_for_that_of_another()
    {
        var tests = series.Tests;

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
