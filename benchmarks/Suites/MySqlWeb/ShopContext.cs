using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Armadillo.Benchmarks.Suites;

/// <summary>A database of 30 tables, with a seed in one of its migrations.</summary>
public sealed class ShopContext(DbContextOptions<ShopContext> options) : DbContext(options);

[DbContext(typeof(ShopContext))]
[Migration("20260101000000_Tables")]
public sealed class Tables : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder)
    {
        for (var number = 1; number < 30; number++)
        {
            migrationBuilder.Sql(
                $"CREATE TABLE t{number} (id int AUTO_INCREMENT PRIMARY KEY, name varchar(100) NOT NULL, created datetime DEFAULT now())");
            migrationBuilder.Sql($"CREATE INDEX by_name ON t{number} (name)");
        }
    }
}

[DbContext(typeof(ShopContext))]
[Migration("20260102000000_Countries")]
public sealed class Countries : Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) =>
        migrationBuilder.Sql("CREATE TABLE countries (code char(2) PRIMARY KEY); INSERT INTO countries VALUES ('NZ'), ('PE')");
}
