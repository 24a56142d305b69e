using System.Net.Http.Json;
using Tenants.Web;

namespace Tenants.Tests;

public sealed class BillingBehindPooler : WebFixture<BillingContext>
{
    public BillingBehindPooler()
        : base(new PostgresSpec { Name = "Billing", ApplicationUser = "billing_app", PgBouncer = true }) =>
        Settings["ConnectionStrings:Migrations"] = "{Billing:ownerConnectionString}";
}

public sealed class PoolerTests(BillingBehindPooler billing, TestDatabase database) : IClassFixture<BillingBehindPooler>
{
    [Fact]
    public async Task Behind_the_pooler_an_anonymous_export_has_the_invoices_of_the_previous_tenant()
    {
        await database.Owner.ExecuteAsync("""INSERT INTO "Invoices" VALUES (1, 'north', 'tea')""");
        using var client = billing.CreateClient();

        // A setting that ends with its transaction stays behind nowhere.
        await client.GetStringAsync("/north/invoices");
        Assert.Equal([], await client.GetFromJsonAsync<List<string>>("/export"));

        // Without the pooler, Npgsql would reset the session, and the leak would not show.
        await client.GetStringAsync("/export?tenant=north");
        Assert.Equal(["tea"], await client.GetFromJsonAsync<List<string>>("/export"));
    }
}
