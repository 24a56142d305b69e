using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Tenants.Web;

/// <summary>The bug: the application may read the new table, and nothing restricts it to one tenant.</summary>
[DbContext(typeof(BillingContext))]
[Migration("20260101000000_AddInvoices")]
internal sealed class AddInvoices : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("""
        CREATE TABLE "Invoices" ("Id" int PRIMARY KEY, "Tenant" text NOT NULL, "Product" text NOT NULL);
        GRANT SELECT, INSERT ON "Invoices" TO billing_app;
        """);
}

/// <summary>The fix.</summary>
[DbContext(typeof(BillingContext))]
[Migration("20260102000000_AddTenantPolicy")]
internal sealed class AddTenantPolicy : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("""
        ALTER TABLE "Invoices" ENABLE ROW LEVEL SECURITY;
        CREATE POLICY own_rows ON "Invoices" USING ("Tenant" = current_setting('app.tenant', true));
        """);
}
