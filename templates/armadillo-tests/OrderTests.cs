using Armadillo.Testing.Postgres;

namespace ServerTests1;

public sealed class Shop() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE orders (product text)"));

/// <summary>Each test has a database of its own.</summary>
#if (isXunit)
public sealed class OrderTests(TestDatabase database) : IClassFixture<Shop>
{
#else
#if (framework != "tunit")
[TopologyTests]
#endif
#if (framework == "mstest")
public sealed partial class OrderTests
#else
public sealed class OrderTests
#endif
{
    private readonly TestDatabase database;

    public OrderTests(Shop shop, TestDatabase database) => this.database = database;

#endif
#if (isXunit)
    [Fact]
#endif
#if (framework == "nunit" || framework == "tunit")
    [Test]
#endif
#if (framework == "mstest")
    [TestMethod]
#endif
    public async Task An_order_is_stored()
    {
        await database.ExecuteAsync("INSERT INTO orders VALUES ('tea')");

#if (isXunit)
        Assert.Equal("tea", await database.ExecuteScalarAsync<string>("SELECT product FROM orders"));
#endif
#if (framework == "nunit")
        Assert.That(await database.ExecuteScalarAsync<string>("SELECT product FROM orders"), Is.EqualTo("tea"));
#endif
#if (framework == "mstest")
        Assert.AreEqual("tea", await database.ExecuteScalarAsync<string>("SELECT product FROM orders"));
#endif
#if (framework == "tunit")
        await Assert.That(await database.ExecuteScalarAsync<string>("SELECT product FROM orders")).IsEqualTo("tea");
#endif
    }
}
