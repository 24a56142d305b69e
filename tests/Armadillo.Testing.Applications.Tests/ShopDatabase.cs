using System.Data.Common;
using Armadillo.Testing.MariaDb;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using MySqlConnector;
using Npgsql;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>An SQL server for hosts that run a script at startup.</summary>
internal sealed class ShopDatabase(ITopologySpec spec) : SystemFixture(spec)
{
    public const string Orders = "CREATE TABLE IF NOT EXISTS orders (product text)";
    public const string Products = "SELECT string_agg(product, ',' ORDER BY product) FROM orders";

    private readonly bool _isMariaDb = spec is MariaDbSpec;

    public string ConnectionString => Topology.Instances[0].Access["connectionString"];

    public bool VerifyReset { get; init; }

    public ClassSetUpMode ClassSetUps { get; init; }

    /// <summary>An application that the tests share.</summary>
    public IHost? Shared { get; set; }

    /// <summary>Returns a server without time zones, which would be most of each start and of each dump.</summary>
    public static MariaDbSpec CreateMariaDb(params string[] scripts) =>
        new() { Migrations = [.. scripts.Select(script => SqlMigration.FromSql(script))], LoadTimeZones = false };

    /// <summary>Returns a script that creates the schema, and seeds a product if there is none.</summary>
    public static string Seed(string product) => $"{Orders}; INSERT INTO orders SELECT '{product}' WHERE NOT EXISTS (SELECT 1 FROM orders)";

    public static async Task<string> RunAsync(string connectionString, string sql, bool isMariaDb = false)
    {
        await using DbConnection connection = isMariaDb
            ? new MySqlConnection($"{connectionString};Pooling=false")
            : new NpgsqlConnection($"{connectionString};Pooling=false");
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return $"{await command.ExecuteScalarAsync()}";
    }

    /// <summary>Creates a host that runs a script when it is started.</summary>
    public static IHost CreateHost(string connectionString, string script, bool isMariaDb = false) =>
        CreateHost(connectionString, () => RunAsync(connectionString, script, isMariaDb));

    /// <summary>Creates a host that does some work when it is started, and then the background work.</summary>
    public static IHost CreateHost(string connectionString, Func<Task> startUpAsync, Func<Task>? backgroundWork = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { ApplicationName = "Shop" });
        builder.Configuration["Database"] = connectionString;
        builder.Services.AddHostedService(_ => new Migrator(startUpAsync));
        builder.Services.AddHostedService(_ => new Worker(backgroundWork));
        return builder.Build();
    }

    public Task<string> RunAsync(string sql) => RunAsync(ConnectionString, sql, _isMariaDb);

    public async Task<IHost> StartApplicationAsync(string script)
    {
        var host = CreateHost(ConnectionString, script, _isMariaDb);
        await host.StartAsync();
        return host;
    }

    public async Task RunApplicationAsync(string script)
    {
        using var host = await StartApplicationAsync(script);
        await host.StopAsync();
    }

    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options =>
            (options.VerifyReset, options.ClassSetUps, options.FailureBundles) = (VerifyReset, ClassSetUps, false));

    private sealed class Migrator(Func<Task> migrateAsync) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => migrateAsync();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    private sealed class Worker(Func<Task>? workAsync) : BackgroundService
    {
        protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
            workAsync?.Invoke().WaitAsync(stoppingToken) ?? Task.CompletedTask;
    }
}
