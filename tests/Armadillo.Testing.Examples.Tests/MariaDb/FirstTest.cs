using Armadillo.Testing;
using Armadillo.Testing.MariaDb;
using MySqlConnector;

namespace Examples.MariaDb.FirstTest;

#region docs/servers/mariadb.md
public sealed class Shop() : MariaDbFixture(SqlMigration.FromSql("CREATE TABLE orders (product text)"));

public sealed class OrderTests(TestMariaDb database) : IClassFixture<Shop>
{
    [Fact]
    public async Task An_order_is_stored()
    {
        await using var connection = new MySqlConnection(database.ConnectionString);
        await connection.OpenAsync();
        await using var insert = new MySqlCommand("INSERT INTO orders VALUES ('tea')", connection);

        Assert.Equal(1, await insert.ExecuteNonQueryAsync());
    }
}
#endregion
