using Armadillo.Testing.MariaDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using Armadillo.Testing.SweptProgram;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Sweeps.Tests;

public static class Schema
{
    public const string Accounts = """
        CREATE TABLE accounts (id int PRIMARY KEY, balance int NOT NULL);
        INSERT INTO accounts VALUES (1, 100), (2, 100);
        """;

    private const string Shop = """
        CREATE TABLE orders (id uuid PRIMARY KEY DEFAULT gen_random_uuid());
        CREATE TABLE lines (LIKE orders INCLUDING ALL);
        CREATE TABLE charges (key text PRIMARY KEY);
        CREATE TABLE bookings (id serial PRIMARY KEY, guest text, seat_id int);
        CREATE TABLE jobs (leased_until timestamptz);
        CREATE TABLE heartbeats AS SELECT now() AS at;
        CREATE FUNCTION add_line() RETURNS int LANGUAGE sql AS 'INSERT INTO lines DEFAULT VALUES RETURNING 1';
        """;

    public static PostgresSpec Database => new() { Name = "db", Migrations = [SqlMigration.FromSql(Accounts + Shop)] };

    public static ApplicationSpec<Store> Application(string name) => new(name) { Environment = { ["Db"] = "{db:connectionString}" } };

    /// <summary>
    /// Sends a request exactly once. <see cref="HttpClient"/> repeats a request without content when its connection is closed, and that
    /// repetition may arrive at any moment of a restart.
    /// </summary>
    public static async Task PostAsync(this HttpClient client, string path, CancellationToken cancellationToken)
    {
        using var content = new StringContent("");
        using var response = await client.PostAsync(path, content, cancellationToken);
        response.EnsureSuccessStatusCode();
    }

    public static Task<long> CountAsync(this TestDatabase database, string table) =>
        database.ExecuteScalarAsync<long>($"SELECT count(*) FROM {table}");
}

/// <summary>The application as a process. Its spec turns the observation on.</summary>
public sealed class Shop() : ForegroundSystem(Schema.Database, Schema.Application("web") with { ObserveConnections = true });

/// <summary>Two instances of the application. The first has a heartbeat and polls.</summary>
[ObserveConnections]
public sealed class BusyShop() : SystemFixture(
    Schema.Database with { ExcludeFromReset = ["heartbeats"] },
    Schema.Application("web") with { Environment = new() { ["Db"] = "{db:connectionString}", ["Housekeeping"] = "on" } },
    Schema.Application("twin"));

/// <summary>The application with a runner for background jobs.</summary>
[ObserveConnections]
public sealed class Worker() : SystemFixture(
    Schema.Database,
    Schema.Application("web") with { Environment = new() { ["Db"] = "{db:connectionString}", ["Jobs"] = "on" } });

/// <summary>The application that writes a row at each start.</summary>
[ObserveConnections]
public sealed class StartingShop() : ForegroundSystem(
    Schema.Database,
    Schema.Application("web") with { Environment = new() { ["Db"] = "{db:connectionString}", ["Registers"] = "on" } });

/// <summary>The application with a reply queue.</summary>
public sealed class Messenger() : SystemFixture(
    new RabbitMqSpec { Name = "queue" },
    new ApplicationSpec<Store>("web") { Environment = { ["Queue"] = "{queue:url}" } });

/// <summary>The servers of an application in the test process.</summary>
[ObserveConnections]
public sealed class Backend() : ForegroundSystem(Schema.Database, Schema.Application("payments"))
{
    public WebApplicationFactory<Store> CreateFactory() => new WebApplicationFactory<Store>().WithWebHostBuilder(host => host
        .UseSetting("Db", this["db"].Access["connectionString"])
        .UseSetting("Payments", this["payments"].Access["url"]));
}

/// <summary>Servers for actions that await all of their work, so each of the many waits for an idle system can be short.</summary>
public abstract class ForegroundSystem(params ITopologySpec[] servers) : SystemFixture(servers)
{
    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.QuietPeriod = TimeSpan.FromMilliseconds(50));
}

[ObserveConnections]
public sealed class Ledger() : ForegroundSystem(Schema.Database);

/// <summary>Also has a table with a trigger, and one that the reset leaves alone.</summary>
[ObserveConnections]
public sealed class Bookings() : ForegroundSystem(
    Schema.Database with { Migrations = [.. Schema.Database.Migrations, SqlMigration.FromSql(Tags)], ExcludeFromReset = ["heartbeats"] })
{
    private const string Tags = """
        CREATE TABLE tags (id serial PRIMARY KEY, name text UNIQUE, token uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT now());
        CREATE TABLE history (tag_id int REFERENCES tags);
        CREATE FUNCTION remember() RETURNS trigger AS 'BEGIN INSERT INTO history VALUES (NEW.id); RETURN NEW; END' LANGUAGE plpgsql;
        CREATE TRIGGER remember AFTER INSERT ON tags FOR EACH ROW EXECUTE FUNCTION remember();
        CREATE PROCEDURE beat() LANGUAGE sql AS 'UPDATE heartbeats SET at = now()';
        """;
}

[ObserveConnections]
public sealed class Stores() : ForegroundSystem(Schema.Database with { Password = Password }, new RedisSpec { Name = "cache" })
{
    public const string Password = "Quiet-Meadow-Lantern-17";
}

[ObserveConnections]
public sealed class Maria() : ForegroundSystem(new MariaDbSpec { Name = "db", Migrations = [SqlMigration.FromSql(Schema.Accounts)] });

[ObserveConnections]
public sealed class MySql() : ForegroundSystem(
    new MariaDbSpec { Name = "db", Executable = Prerequisites.MySqlServer, Migrations = [SqlMigration.FromSql(Schema.Accounts)] });

[ObserveConnections]
public sealed class Mongo() : ForegroundSystem(new MongoDbSpec { Name = "db" });

// Equal system fixtures do not share their servers by themselves.
[CollectionDefinition(nameof(BusyShop))]
public sealed class WithBusyShop : ICollectionFixture<BusyShop>;

[CollectionDefinition(nameof(Messenger))]
public sealed class WithMessenger : ICollectionFixture<Messenger>;

[CollectionDefinition(nameof(Backend))]
public sealed class WithBackend : ICollectionFixture<Backend>;

[CollectionDefinition(nameof(Ledger))]
public sealed class WithLedger : ICollectionFixture<Ledger>;

[CollectionDefinition(nameof(Bookings))]
public sealed class WithBookings : ICollectionFixture<Bookings>;

[CollectionDefinition(nameof(QueueStub))]
public sealed class WithQueueStub : ICollectionFixture<QueueStub>;

[CollectionDefinition(nameof(Stores))]
public sealed class WithStores : ICollectionFixture<Stores>;

[CollectionDefinition(nameof(Maria))]
public sealed class WithMaria : ICollectionFixture<Maria>;

[CollectionDefinition(nameof(Mongo))]
public sealed class WithMongo : ICollectionFixture<Mongo>;
