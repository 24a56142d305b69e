using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace MigratingShop;

internal sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options);

[DbContext(typeof(ShopContext))]
[Migration("20260101000000_Initial")]
internal sealed class Initial : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql("CREATE TABLE orders (id serial PRIMARY KEY)");
}
