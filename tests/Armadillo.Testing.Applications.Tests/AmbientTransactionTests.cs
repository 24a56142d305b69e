using System.Transactions;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;
using static Armadillo.Testing.Applications.Tests.ShopDatabase;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>The library's connections stay out of the <see cref="TransactionScope"/> of a test.</summary>
public sealed class AmbientTransactionTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_test_commits_after_a_wait_and_a_reset(bool isMariaDb)
    {
        await using var tests = new TestSeries<ShopDatabase>(
            () => new(isMariaDb ? CreateMariaDb(Orders) : new PostgresSpec { Migrations = [SqlMigration.FromSql(Orders)] }));

        await tests.RunAsync(async () =>
        {
            using (var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
            {
                await tests.Fixture.ResetAsync();
                await tests.Fixture.WaitUntilIdleAsync();
                await tests.Fixture.RunAsync("INSERT INTO orders VALUES ('tea')");
                scope.Complete();
            }

            Assert.Equal("tea", await tests.Fixture.RunAsync("SELECT product FROM orders"));
        });
    }

    [Fact]
    public async Task A_rollback_undoes_neither_the_start_of_a_fixture_nor_the_creation_of_a_database()
    {
        var migration = SqlMigration.FromCode("seed", (connectionString, _) => RunAsync(connectionString, Seed("tea")));
        await using var fixture = new PostgresFixture { InitialSpec = new() { Migrations = [migration], CacheMigrations = false } };
        TestDatabase database;

        using (new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
        {
            await fixture.StartAsync();
            database = await fixture.CreateDatabaseAsync();
        }

        await using (database)
        {
            Assert.Equal("tea", await RunAsync(database.ConnectionString, Products));
        }
    }
}
