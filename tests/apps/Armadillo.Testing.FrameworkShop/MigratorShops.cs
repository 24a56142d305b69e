using DbUp;
using FluentMigrator;
using FluentMigrator.Runner;
using Marten;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Migrations;

namespace Armadillo.Testing.FrameworkShop;

/// <summary>A shop whose migrator creates the table of the orders at startup, with one sample in it.</summary>
public abstract class MigratorShop : IShop
{
    public const string Schema = "CREATE TABLE orders (product text); INSERT INTO orders VALUES ('sample')";

    public abstract void Configure(WebApplicationBuilder builder, string database, string? bus);

    public virtual Task PrepareAsync(OrderTable orders) => Task.CompletedTask;

    public Task PlaceAsync(string product, IServiceProvider services) => services.GetRequiredService<OrderTable>().AddAsync(product);
}

/// <summary>Migrates before its host is built.</summary>
public sealed class DbUpShop : MigratorShop
{
    public override void Configure(WebApplicationBuilder builder, string database, string? bus)
    {
        if (DeployChanges.To.PostgresqlDatabase(database).WithScript("1", Schema).Build().PerformUpgrade().Error is { } error)
        {
            throw new InvalidOperationException("The migration failed.", error);
        }
    }
}

/// <summary>Migrates in a hosted service.</summary>
public sealed class FluentMigratorShop : MigratorShop
{
    public override void Configure(WebApplicationBuilder builder, string database, string? bus) => builder.Services
        .AddFluentMigratorCore()
        .ConfigureRunner(runner => runner.AddPostgres().WithGlobalConnectionString(database).ScanIn(GetType().Assembly).For.Migrations())
        .AddHostedService<Migrator>();

    private sealed class Migrator(IServiceProvider services) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken)
        {
            using var scope = services.CreateScope();
            scope.ServiceProvider.GetRequiredService<IMigrationRunner>().MigrateUp();
            return Task.CompletedTask;
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

[FluentMigrator.Migration(1)]
public sealed class FluentOrders : ForwardOnlyMigration
{
    public override void Up() => Execute.Sql(MigratorShop.Schema);
}

/// <summary>Migrates between <c>Build</c> and <c>Run</c>.</summary>
public sealed class EfMigrationsShop : MigratorShop
{
    private string _database = "";

    public override void Configure(WebApplicationBuilder builder, string database, string? bus) => _database = database;

    public override async Task PrepareAsync(OrderTable orders)
    {
        await using var context = new MigratedContext(new DbContextOptionsBuilder<MigratedContext>().UseNpgsql(_database).Options);
        await context.Database.MigrateAsync();
    }
}

public sealed class MigratedContext(DbContextOptions<MigratedContext> options) : DbContext(options);

[DbContext(typeof(MigratedContext))]
[Microsoft.EntityFrameworkCore.Migrations.Migration("20260101000000_Orders")]
public sealed class EfOrders : Microsoft.EntityFrameworkCore.Migrations.Migration
{
    protected override void Up(MigrationBuilder migrationBuilder) => migrationBuilder.Sql(MigratorShop.Schema);
}

/// <summary>Lets Marten apply its schema at startup.</summary>
public sealed class MartenSchemaShop : IShop
{
    public void Configure(WebApplicationBuilder builder, string database, string? bus) => builder.Services.AddMarten(options =>
    {
        options.Connection(database);
        options.RegisterDocumentType<StoredOrder>();
    }).UseLightweightSessions().ApplyAllDatabaseChangesOnStartup();

    public async Task PlaceAsync(string product, IServiceProvider services)
    {
        var session = services.GetRequiredService<IDocumentSession>();
        session.Store(new StoredOrder(Guid.NewGuid(), product));
        await session.SaveChangesAsync();
    }

    public Task<IReadOnlyList<string>> ListAsync(IServiceProvider services) =>
        Marten.QueryableExtensions.ToListAsync(
            services.GetRequiredService<IQuerySession>().Query<StoredOrder>().Select(order => order.Product));
}

public sealed record StoredOrder(Guid Id, string Product);
