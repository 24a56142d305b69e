using Microsoft.EntityFrameworkCore;

namespace Armadillo.Testing.FrameworkShop;

/// <summary>Creates its tables in a background service, and stores an order after it has responded.</summary>
public sealed class EfCoreShop : IShop
{
    public void Configure(WebApplicationBuilder builder, string database, string? bus) =>
        builder.Services.AddDbContextFactory<ShopContext>(options => options.UseNpgsql(database)).AddHostedService<Migrator>();

    public Task PrepareAsync(OrderTable orders) => Task.CompletedTask;

    public Task PlaceAsync(string product, IServiceProvider services)
    {
        var contexts = services.GetRequiredService<IDbContextFactory<ShopContext>>();
        _ = Task.Run(async () =>
        {
            await using var context = await contexts.CreateDbContextAsync();
            context.Orders.Add(new Order { Product = product });
            await context.SaveChangesAsync();
        });
        return Task.CompletedTask;
    }

    public async Task<IReadOnlyList<string>> ListAsync(IServiceProvider services) =>
        await services.GetRequiredService<ShopContext>().Orders.Select(order => order.Product).ToListAsync();

    private sealed class Migrator(IDbContextFactory<ShopContext> contexts) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await using var context = await contexts.CreateDbContextAsync(stoppingToken);
            await context.Database.EnsureCreatedAsync(stoppingToken);
        }
    }
}

public sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();
}

public sealed class Order
{
    public int Id { get; set; }

    public required string Product { get; set; }
}
