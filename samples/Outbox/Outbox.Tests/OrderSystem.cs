using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;
using Outbox.Service;

[assembly: ArmadilloTestFramework]

namespace Outbox.Tests;

/// <summary>The service with its database and its broker. Each of its commands and messages is a failure point.</summary>
public sealed class OrderSystem() : SystemFixture(
    new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql(Schema)] },
    new RabbitMqSpec { Name = "queue" },
    new ApplicationSpec<Publisher>("web")
    {
        ObserveActivities = true,
        Environment = { ["ConnectionStrings__Orders"] = "{db:connectionString}", ["ConnectionStrings__Queue"] = "{queue:url}" },
    })
{
    private const string Schema = """
        CREATE TABLE orders (id serial PRIMARY KEY);
        CREATE TABLE outbox (id integer PRIMARY KEY);
        CREATE TABLE stock AS SELECT 10 AS count;
        """;
}
