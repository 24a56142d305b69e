using Microsoft.EntityFrameworkCore;

namespace Tenants.Web;

public sealed class BillingContext(string? connectionString) : DbContext
{
    public DbSet<Invoice> Invoices => Set<Invoice>();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseNpgsql(connectionString);
}

public sealed record Invoice(int Id, string Tenant, string Product);
