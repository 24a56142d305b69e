using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Examples.Postgres.AnyLanguage;

#region docs/servers/postgres.md
public sealed class RunningShop() : PostgresFixture(SqlMigration.FromDirectory("migrations"))
{
    public PostgresApplication Web { get; private set; } = null!;

    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { PgBouncer = true };

    protected override async Task OnStartedAsync(CancellationToken cancellationToken) => Web = await Server.StartApplicationAsync(
        new ApplicationSpec("shop", "node", "server.js")
        {
            SourceDirectory = "shop",                     // copied for this run
            BuildCommands = [["npm", "ci"]],
            MigrationCommand = ["npm", "run", "migrate"], // with the direct address in DATABASE_URL
            Readiness = Condition.Http("/health"),
        },
        cancellationToken);
}
#endregion

public sealed class NodeTests(RunningShop shop) : IClassFixture<RunningShop>
{
    [Fact]
    public async Task The_application_runs_with_its_migrated_database()
    {
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = shop.Web.Address };

        Assert.Equal(shop.Web.Database.Name, await client.GetStringAsync("/database"));
        Assert.Equal("tea", await shop.Web.Database.ExecuteScalarAsync<string>("SELECT name FROM products"));
    }
}
