namespace Shop.Tests;

/// <summary>The whole system: PostgreSQL, PgBouncer and the shop's web application, which has a database of its own.</summary>
public sealed class RunningShop() : PostgresFixture(SqlMigration.FromDirectory("migrations"))
{
    public PostgresApplication Web { get; private set; } = null!;

    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { PgBouncer = true };

    protected override async Task OnStartedAsync(CancellationToken cancellationToken) => Web = await Server.StartApplicationAsync(
        new ApplicationSpec("shop", "dotnet", Path.Combine(AppContext.BaseDirectory, "Shop.Web.dll"), "--urls", "http://127.0.0.1:{port}")
        {
            Environment = new Dictionary<string, string> { ["ConnectionStrings__Shop"] = "{connectionString}" },
            Readiness = Condition.Http("/health"),
        },
        cancellationToken);
}
