using Outbox.Service;

namespace Outbox.Tests;

/// <summary>The service with its database and its broker. Sweeps see all that it sends to them.</summary>
[ObserveConnections]
public sealed class OrderSystem() : SystemFixture(
    new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql(Schema)] },
    new RabbitMqSpec { Name = "queue" },
    new ApplicationSpec<Publisher>("web")
    {
        Environment = { ["ConnectionStrings__Orders"] = "{db:connectionString}", ["ConnectionStrings__Queue"] = "{queue:url}" },
    })
{
    private const string Schema = """
        CREATE TABLE orders (id serial PRIMARY KEY);
        CREATE TABLE outbox (id integer PRIMARY KEY);
        CREATE TABLE invoices (id integer PRIMARY KEY);
        CREATE TABLE stock AS SELECT 10 AS count;
        """;
}
