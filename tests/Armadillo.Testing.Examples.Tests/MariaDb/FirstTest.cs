using Armadillo.Testing;
using Armadillo.Testing.MariaDb;

namespace Examples.MariaDb.FirstTest;

#region docs/servers/mariadb.md
public sealed class Shop() : MariaDbFixture(SqlMigration.FromSql("CREATE TABLE orders (product text)"));

public sealed class OrderTests(TestMariaDb database) : IClassFixture<Shop>
{
    [Fact]
    public async Task An_order_is_stored()
    {
        await database.ExecuteAsync("INSERT INTO orders VALUES (?)", ["tea"]);

        Assert.Equal("tea", await database.ExecuteScalarAsync<string>("SELECT product FROM orders"));
    }
}
#endregion
