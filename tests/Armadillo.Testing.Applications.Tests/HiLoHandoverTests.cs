using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests;
using Npgsql;

namespace Armadillo.Testing.Applications.Tests;

[Slow]
public sealed class HiLoHandoverTests
{
    [Fact]
    public async Task Each_class_seeds_with_the_first_block_of_a_sequence()
    {
        await using var classes = new PooledClasses();
        for (var count = 0; count < 2; count++)
        {
            var shop = await classes.BeginAsync<SeededShop>();

            Assert.Equal(1L, shop.SeededId);
            await classes.EndAsync(shop);
        }
    }

    private sealed class SeededShop() : WebFixture<Program>(
        new PostgresSpec { Name = "dbup", Migrations = [SqlMigration.FromSql("CREATE SEQUENCE ids INCREMENT 10")] })
    {
        public object? SeededId { get; private set; }

        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            await using var source = NpgsqlDataSource.Create(GetServer<PostgresServer>().ConnectionString);
            await using var command = source.CreateCommand("SELECT nextval('ids')");
            SeededId = await command.ExecuteScalarAsync(cancellationToken);
        }
    }
}
