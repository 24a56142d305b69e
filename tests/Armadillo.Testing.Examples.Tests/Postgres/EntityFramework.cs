using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.EntityFrameworkCore;

namespace Examples.Postgres.EntityFramework;

#region docs/servers/postgres.md
public sealed class Shop() : PostgresFixture(SqlMigration.FromCode("EF Core", async (connectionString, cancellationToken) =>
{
    await using var context = new ShopContext(connectionString);
    await context.Database.EnsureCreatedAsync(cancellationToken); // or MigrateAsync
}));

public sealed class OrderTests(TestDatabase database) : IClassFixture<Shop>
{
    [Fact]
    public async Task An_order_is_stored()
    {
        await using var context = new ShopContext(database.ConnectionString);
        context.Orders.Add(new Order { Product = "tea" });
        await context.SaveChangesAsync();

        Assert.Equal("tea", await database.ExecuteScalarAsync<string>("SELECT \"Product\" FROM \"Orders\""));
    }
}

public sealed class ShopContext(string connectionString) : DbContext
{
    public DbSet<Order> Orders => Set<Order>();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseNpgsql(connectionString);
}

public sealed class Order
{
    public int Id { get; set; }
    public required string Product { get; set; }
}
#endregion
