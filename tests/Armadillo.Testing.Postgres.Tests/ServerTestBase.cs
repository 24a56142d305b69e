using Armadillo.Testing.Configuration;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Migrations;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>For tests that start servers without a fixture, each test with a directory of its own.</summary>
public abstract class ServerTestBase : IAsyncLifetime
{
    private static readonly Lazy<Task<string>> _initializedCache = new(CreateInitializedCacheAsync);

    private readonly ServiceProvider _services;

    protected ServerTestBase()
    {
        if (!OperatingSystem.IsWindows())
        {
            // The server runs as another user when the tests run as root.
            File.SetUnixFileMode(Root, File.GetUnixFileMode(Root) | UnixFileMode.OtherExecute);
        }

        _services = new ServiceCollection().AddArmadillo(options => options.RootDirectory = Root).AddPostgres().BuildServiceProvider();
    }

    protected string Root { get; } = Directory.CreateTempSubdirectory("armadillo-postgres-tests-").FullName;

    protected string Cache => Path.Combine(Root, "cache");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _services.DisposeAsync();

        // A start from the cache goes on with a copy for the next one.
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (Directory.Exists(Cache) && Directory.EnumerateDirectories(Cache, "*.unfinished").Any())
        {
            await Task.Delay(20, limit.Token);
        }

        Directory.Delete(Root, recursive: true);
    }

    /// <summary>Returns the part of the cache's key that comes from migrations; null if they are not cached.</summary>
    protected static string? FindKey(params SqlMigration[] migrations) =>
        FindInputs(migrations) is { } inputs ? KeyPart.Hash(inputs) : null;

    private protected static IReadOnlyList<KeyPart>? FindInputs(IEnumerable<SqlMigration> migrations) =>
        Migration.FindInputs([.. migrations.Select(Migration.Of)]);

    /// <summary>Checks that a start with the second key cannot get the result of a start with the first.</summary>
    protected static void AssertMissesCache(string? firstKey, string? secondKey) => Assert.True(secondKey is null || secondKey != firstKey);

    protected Task<PostgresServer> StartAsync(params SqlMigration[] migrations) => StartAsync(new PostgresSpec { Migrations = migrations });

    /// <summary>Starts a server with the defaults that a fixture has. It caches migrations only if the spec names a cache.</summary>
    protected Task<PostgresServer> StartAsync(PostgresSpec spec)
    {
        var wanted = spec is { CacheDirectory: null, Migrations.Count: > 0 } ? spec with { CacheMigrations = false } : spec;
        return _services.GetRequiredService<IPostgresStarter>().StartAsync((PostgresSpec)SystemSettings.ApplyToServer(_services, wanted));
    }

    /// <summary>Returns a spec with <see cref="Cache"/>, which has the result of initdb in it.</summary>
    protected async Task<PostgresSpec> CreateCachedSpecAsync(params SqlMigration[] migrations)
    {
        if (!Directory.Exists(Cache))
        {
            await ServerDirectory.CopyAsync(await _initializedCache.Value, Directory.CreateDirectory(Cache).FullName, default);
        }

        return new PostgresSpec { Migrations = migrations, CacheDirectory = Cache };
    }

    protected async Task<string> WriteFileAsync(string name, string text)
    {
        var path = Path.Combine(Root, name);
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await File.WriteAllTextAsync(path, text);
        return path;
    }

    /// <summary>Runs initdb once for all tests, because it takes more CPU time than most of them.</summary>
    private static async Task<string> CreateInitializedCacheAsync()
    {
        var spec = new PostgresSpec { CacheDirectory = Path.Combine(AppContext.BaseDirectory, "initdb-cache"), CacheMigrations = false };
        await using var services = new ServiceCollection().AddArmadillo().AddPostgres().BuildServiceProvider();
        await using var server = await services.GetRequiredService<IPostgresStarter>().StartAsync(spec);
        return spec.CacheDirectory;
    }
}
