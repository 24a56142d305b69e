using Armadillo.Testing.MariaDb;
using MySqlConnector;

namespace Armadillo.Testing.Kits.Tests;

[ObserveConnections]
public sealed class ObservedMariaDb() : MariaDbFixture(SqlMigration.FromSql("CREATE TABLE orders (id int, product text)"))
{
    protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with { LoadTimeZones = false };
}

[CollectionDefinition(nameof(ObservedMariaDb))]
public sealed class SharedMariaDb : ICollectionFixture<ObservedMariaDb>;

[Needs("mariadbd")]
[Collection(nameof(ObservedMariaDb))]
public sealed class MariaDbQueryTests(TestMariaDb database)
{
    [Fact]
    public async Task Parameters_are_passed_in_order()
    {
        Assert.Equal(2, await database.ExecuteAsync("INSERT INTO orders VALUES (?, ?), (?, ?)", [1, "it's é?", 2, null]));

        Assert.Equal("it's é?", await database.ExecuteScalarAsync<string>("SELECT product FROM orders WHERE id = ?", [1]));
        Assert.Equal(2, await database.ExecuteScalarAsync<int>("SELECT id FROM orders WHERE product IS NULL"));
    }

    [Theory]
    [InlineData("SELECT NULL", null)]
    [InlineData("SELECT id FROM orders", null)]
    [InlineData("SELECT count(*) + 3 FROM orders", 3)]
    public async Task A_scalar_is_converted_and_a_missing_one_is_the_default(string sql, int? expected)
    {
        Assert.Equal(expected, await database.ExecuteScalarAsync<int?>(sql));
        Assert.Equal(expected ?? 0, await database.ExecuteScalarAsync<int>(sql));
    }

    [Fact]
    public Task The_error_of_a_later_statement_is_thrown() =>
        Assert.ThrowsAsync<MySqlException>(() => database.ExecuteScalarAsync<int>("SELECT 1; DELETE FROM missing"));
}
