using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>Servers that stand for those of others. They have no reset, because each run removes its databases.</summary>
public sealed class ExistingServers : IAsyncLifetime
{
    private readonly Dictionary<string, KitTopology> _servers = [];

    /// <summary>Starts the server at its first use.</summary>
    public async Task<string> GetAddressAsync(string kit)
    {
        if (!_servers.TryGetValue(kit, out var server))
        {
            _servers[kit] = server = await KitTopology.StartAsync(kit switch
            {
                "postgres" => new PostgresSpec { Superuser = true },
                "mariadb" => ShopDatabase.CreateMariaDb(),
                _ => new RedisSpec(),
            });
        }

        return server.Instance.Access["connectionString"];
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_servers.Values.Select(server => server.DisposeAsync().AsTask()));
}

[CollectionDefinition(nameof(ExistingServers))]
public sealed class ExistingServerUsers : ICollectionFixture<ExistingServers>;
