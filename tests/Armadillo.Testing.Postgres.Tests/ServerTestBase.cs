using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>For tests that start servers without a fixture, each test with a cache of its own.</summary>
public abstract class ServerTestBase : IAsyncLifetime
{
    private static readonly Lazy<Task<string>> _initializedCache = new(CreateInitializedCacheAsync);

    private readonly ServiceProvider _services;
    private readonly Lazy<Task> _cacheCopy;

    protected ServerTestBase()
    {
        if (!OperatingSystem.IsWindows())
        {
            // The server runs as another user when the tests run as root.
            File.SetUnixFileMode(Root, File.GetUnixFileMode(Root) | UnixFileMode.OtherExecute);
        }

        _services = new ServiceCollection().AddArmadillo(options => options.RootDirectory = Root).AddPostgres().BuildServiceProvider();
        _cacheCopy = new(CopyInitializedCacheAsync);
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

    protected Task<PostgresServer> StartAsync(params Migration[] migrations) => StartAsync(new PostgresSpec { Migrations = migrations });

    /// <summary>Starts a server. Unless the spec names a cache, it gets <see cref="Cache"/> with the result of initdb in it.</summary>
    protected async Task<PostgresServer> StartAsync(PostgresSpec spec)
    {
        if (spec.CacheDirectory is null)
        {
            await _cacheCopy.Value;
        }

        return await _services.GetRequiredService<IPostgresStarter>()
            .StartAsync(spec with { CacheDirectory = spec.CacheDirectory ?? Cache });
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

    private async Task CopyInitializedCacheAsync()
    {
        if (!Directory.Exists(Cache))
        {
            await ServerDirectory.CopyAsync(await _initializedCache.Value, Directory.CreateDirectory(Cache).FullName, default);
        }
    }
}
