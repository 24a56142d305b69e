using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>Without <c>AdvanceSequences</c>, the reset restores the sequences under a <c>WebFixture</c> too.</summary>
[Slow]
public sealed class RestoredSequenceTests
{
    [Fact]
    public async Task Each_class_seeds_with_the_first_block_of_a_sequence()
    {
        await using var classes = new PooledClasses();
        for (var count = 0; count < 2; count++)
        {
            var shop = await classes.BeginAsync<SeededShop>();

            Assert.Equal("1", shop.SeededId);
            await classes.EndAsync(shop);
        }
    }

    [Fact]
    public async Task The_IDs_repeat()
    {
        await using var tests = new TestSeries<SeededShop>(() => new());

        await tests.RunAsync(async () => Assert.Equal("1", await tests.Fixture.DrawAsync("numbers")));
        await tests.RunAsync(async () => Assert.Equal("1", await tests.Fixture.DrawAsync("numbers")));
    }

    private sealed class SeededShop() : WebFixture<Program>(new PostgresSpec { Name = "dbup", Migrations = [SqlMigration.FromSql(Schema)] })
    {
        private const string Schema = "CREATE SEQUENCE ids INCREMENT 10; CREATE SEQUENCE numbers";

        public string? SeededId { get; private set; }

        public Task<string> DrawAsync(string sequence) =>
            ShopDatabase.RunAsync(GetServer<PostgresServer>().ConnectionString, $"SELECT nextval('{sequence}')");

        protected override void ConfigureFixtureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => options.AdvanceSequences = false);

        protected override async Task OnStartedAsync(CancellationToken cancellationToken) => SeededId = await DrawAsync("ids");
    }
}
