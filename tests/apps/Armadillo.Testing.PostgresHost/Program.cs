using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.Extensions.DependencyInjection;

// A test host that is killed before it can stop its server or finish writing to the cache. Arguments: the directory for both, and for the
// server that EXISTING_SERVER names optionally the database and its user.
var services = new ServiceCollection().AddArmadillo(options => options.RootDirectory = args[0]).AddPostgres().BuildServiceProvider();
var existingServer = Environment.GetEnvironmentVariable("EXISTING_SERVER");
await services.GetRequiredService<IPostgresStarter>().StartAsync(new PostgresSpec
{
    CacheDirectory = Path.Combine(args[0], "cache"),
    ExistingServer = existingServer,
    Database = args.ElementAtOrDefault(1),
    User = args.ElementAtOrDefault(2),
    StartTimeout = TimeSpan.FromMinutes(10),
    PgBouncer = existingServer is null,
    Migrations = [SqlMigration.FromSql("CREATE TABLE t (id integer)")],
});
Console.WriteLine("ready");
await Task.Delay(Timeout.Infinite);
