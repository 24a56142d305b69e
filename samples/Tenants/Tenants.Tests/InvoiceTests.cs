using System.Net.Http.Json;
using Microsoft.EntityFrameworkCore;
using Npgsql;
using Tenants.Web;
using Xunit.Sdk;

namespace Tenants.Tests;

public class Billing : WebFixture<BillingContext>
{
    public Billing()
        : base(new PostgresSpec { Name = "Billing", ApplicationUser = "billing_app" }) =>
        Settings["ConnectionStrings:Migrations"] = "{Billing:ownerConnectionString}";
}

public sealed class BillingBeforeTheFix : Billing
{
    public BillingBeforeTheFix() => Settings["TargetMigration"] = "AddInvoices";
}

public sealed class InvoiceTests(Billing billing, TestDatabase database) : IClassFixture<Billing>
{
    [Fact]
    public async Task A_tenant_sees_only_its_own_invoices()
    {
        await using var owner = new BillingContext(database.Owner.ConnectionString);
        owner.AddRange(new Invoice(1, "north", "tea"), new Invoice(2, "south", "coffee"));
        await owner.SaveChangesAsync();

        using var client = billing.CreateClient();

        Assert.Equal(["tea"], await client.GetFromJsonAsync<List<string>>("/north/invoices"));
    }

    [Fact]
    public async Task The_application_cannot_delete_invoices()
    {
        await using var application = new BillingContext(database.ConnectionString);

        var denial = await Assert.ThrowsAsync<PostgresException>(() => application.Invoices.ExecuteDeleteAsync());

        Assert.Equal(PostgresErrorCodes.InsufficientPrivilege, denial.SqlState);
    }
}

public sealed class MissingPolicyTests(BillingBeforeTheFix billing, TestDatabase database) : IClassFixture<BillingBeforeTheFix>
{
    [Fact]
    public async Task The_same_test_fails_without_the_policy()
    {
        var failure = await Assert.ThrowsAsync<EqualException>(new InvoiceTests(billing, database).A_tenant_sees_only_its_own_invoices);

        Assert.Contains("coffee", failure.Message, StringComparison.Ordinal);
    }
}
