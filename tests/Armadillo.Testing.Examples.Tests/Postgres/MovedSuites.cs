using System.Net;
using System.Net.Sockets;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace Examples.Postgres.MovedSuites;

#region docs/start/migrating.md
public class EmptyShopHost() : WebFixture<Program>(new PostgresSpec { Name = "Shop" })
{
    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        await using var source = NpgsqlDataSource.Create(GetServer<PostgresServer>().ConnectionString);
        await using var deleteSeeds = source.CreateCommand("TRUNCATE orders CASCADE");
        await deleteSeeds.ExecuteNonQueryAsync(cancellationToken);
    }
}
#endregion

/// <summary>The example application has no seed of its own.</summary>
public sealed class SeedingHost : EmptyShopHost
{
    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        (await CreateClient().PostAsync("/orders", null, cancellationToken)).EnsureSuccessStatusCode();
        await base.OnStartedAsync(cancellationToken);
    }
}

public sealed class DeletedSeedTests(SeedingHost shop) : IClassFixture<SeedingHost>
{
    [Fact]
    public async Task A_reset_does_not_bring_the_seed_back()
    {
        await shop.ResetAsync();

        Assert.Equal("0", await shop.CreateClient().GetStringAsync("/orders"));
    }
}

#region docs/start/migrating.md
public sealed class FixedDatabase : PostgresFixture
{
    protected override PostgresSpec Configure(PostgresSpec spec) => spec with
    {
        Database = "shop",
        User = "postgres",
        Password = "secret",
        Adjust = topology => topology.ReplaceInstances(server => server with { Ports = [new PortSpec("main", SuiteSettings.Port)] }),
    };
}
#endregion

public sealed class FixedAddressTests : IClassFixture<FixedDatabase>
{
    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public async Task Each_test_finds_an_empty_database_at_the_address(string product)
    {
        await using var source = NpgsqlDataSource.Create(
            $"Host=127.0.0.1;Port={SuiteSettings.Port};Database=shop;Username=postgres;Password=secret");
        await using var create = source.CreateCommand($"CREATE TABLE orders AS SELECT '{product}'; SELECT * FROM orders");

        Assert.Equal(product, await create.ExecuteScalarAsync());
    }
}

internal static class SuiteSettings
{
    public static int Port { get; } = FindFreePort();

    private static int FindFreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }
}
