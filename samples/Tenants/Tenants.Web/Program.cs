using Microsoft.EntityFrameworkCore;
using Tenants.Web;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddScoped(_ => new BillingContext(builder.Configuration.GetConnectionString("Billing")));

var app = builder.Build();
await using (var owner = new BillingContext(app.Configuration.GetConnectionString("Migrations")))
{
    await owner.Database.MigrateAsync(app.Configuration["TargetMigration"]);
}

// The query has no filter, because the database is meant to hide the rows of other tenants.
// A real application takes the tenant from the authenticated user.
app.MapGet("/{tenant}/invoices", async (string tenant, BillingContext billing) =>
{
    await using var transaction = await billing.Database.BeginTransactionAsync();
    await billing.Database.ExecuteSqlAsync($"SELECT set_config('app.tenant', {tenant}, true)");
    return await billing.Invoices.OrderBy(invoice => invoice.Id).Select(invoice => invoice.Product).ToListAsync();
});

// The same query with a bug: this setting lasts for the session, which a connection pooler passes on to other clients.
app.MapGet("/export", async (string? tenant, BillingContext billing) =>
{
    await billing.Database.OpenConnectionAsync();
    if (tenant is not null)
    {
        await billing.Database.ExecuteSqlAsync($"SELECT set_config('app.tenant', {tenant}, false)");
    }

    return await billing.Invoices.OrderBy(invoice => invoice.Id).Select(invoice => invoice.Product).ToListAsync();
});
await app.RunAsync();
