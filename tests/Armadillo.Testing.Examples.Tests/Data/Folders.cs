using Armadillo.Testing;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.Postgres;

namespace Examples.Data.Folders;

#region docs/data/migration-folders.md
public sealed class Shop() : PostgresFixture(SqlMigration.FromDirectory("migrations"));
#endregion

#region docs/data/migration-folders.md
public sealed class Billing() : PostgresFixture(
    SqlMigration.FromTool(MigrationTool.Flyway, "flyway", new Dictionary<string, string> { ["owner"] = "billing" }));
#endregion

#region docs/data/sharing.md
public sealed class SharedShop() : PostgresFixture(SqlMigration.FromDirectory("migrations"))
{
    public override bool TestsShareData => true;
}
#endregion

#region docs/data/sharing.md
public sealed class OrderTests(TestDatabase database) : IClassFixture<Shop>
{
    [Fact]
    public async Task Starts_without_orders() => Assert.Equal(0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM orders"));
}
#endregion

public sealed class NamedToolTests(TestDatabase database) : IClassFixture<Billing>
{
    [Fact]
    public async Task The_placeholder_has_its_value() =>
        Assert.Equal("billing", await database.ExecuteScalarAsync<string>("SELECT name FROM owners"));
}

public sealed class SharedDataTests(SharedShop shop) : IClassFixture<SharedShop>
{
    [Fact]
    public Task There_is_no_baseline_to_return_to() => Assert.ThrowsAsync<InvalidOperationException>(() => shop.ResetAsync());
}
