using Microsoft.EntityFrameworkCore;

namespace Store.Web;

public sealed class StoreContext(DbContextOptions<StoreContext> options) : DbContext(options)
{
    public DbSet<Order> Orders => Set<Order>();

    public DbSet<Line> Lines => Set<Line>();
}

public sealed class Order
{
    public int Id { get; init; }

    public string State { get; set; } = "new";

    public ICollection<Line> Lines { get; init; } = [];
}

public sealed class Line
{
    public int Id { get; init; }

    public int OrderId { get; init; }

    public required string Product { get; init; }
}
