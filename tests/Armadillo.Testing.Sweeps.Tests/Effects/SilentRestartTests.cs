using Armadillo.Testing.Postgres;
using Armadillo.Testing.Records;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Sweeps.Tests.Effects;

/// <summary>What a crash sweep may conclude from an earlier one. Each test has its own topology, which remembers that.</summary>
[Needs("postgres")]
public sealed class SilentRestartTests
{
    private const string Shortcut = "did not wait for a repair";

    private static readonly SweepOptions _options = new() { Only = "after INSERT orders", RecoveryTimeout = TimeSpan.FromSeconds(0.5) };

    [Fact]
    public async Task A_wrong_result_is_final_only_for_as_long_as_a_restarted_application_was_seen_to_be_silent()
    {
        await using var shop = new Shop();
        await shop.StartAsync();
        var longer = _options with { RecoveryTimeout = TimeSpan.FromSeconds(0.6) };

        Assert.DoesNotContain(Shortcut, await FailAsync(shop, _options), StringComparison.Ordinal);
        Assert.Contains(Shortcut, await FailAsync(shop, _options), StringComparison.Ordinal);
        Assert.DoesNotContain(Shortcut, await FailAsync(shop, longer), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_repair_that_comes_late_is_awaited_although_it_could_not_help_an_earlier_sweep()
    {
        await using var shop = new RepairingShop();
        await shop.StartAsync();
        var (web, options) = (shop["web"], _options with { RecoveryTimeout = TimeSpan.FromSeconds(4) });
        await web.HttpClient.PostAsync("/wait-for-repair", CancellationToken.None);
        await Assert.ThrowsAsync<SweepException>(() => shop.SweepAsync(web, ChargeAsync, options with { Only = "after INSERT charges" }));
        await web.HttpClient.PostAsync("/wait-for-repair", CancellationToken.None);

        var points = await shop.SweepAsync(web, token => web.HttpClient.PostAsync("/two-inserts", token), options);

        Assert.Equal(["after INSERT orders"], points);

        async Task ChargeAsync(CancellationToken token)
        {
            await web.HttpClient.PostAsync("/charges", token);
            await web.HttpClient.PostAsync("/deposit", token);
        }
    }

    [Fact]
    [Needs("redis-server")]
    public async Task The_data_of_PostgreSQL_can_change_by_itself_while_a_session_is_busy_and_that_of_Redis_always()
    {
        await using var stores = new Stores();
        await stores.StartAsync();
        await using var connection = new Npgsql.NpgsqlConnection(stores["db"].Access["connectionString"]);
        await connection.OpenAsync();

        Assert.True(await CanChangeByItselfAsync(stores, "cache"));
        Assert.False(await CanChangeByItselfAsync(stores, "db"));
        await using var begin = new Npgsql.NpgsqlCommand("BEGIN", connection);
        await begin.ExecuteNonQueryAsync();
        Assert.True(await CanChangeByItselfAsync(stores, "db"));
    }

    [Fact]
    [Needs("mariadbd")]
    public async Task The_data_of_MariaDB_can_change_by_itself_when_it_has_an_event()
    {
        await using var maria = new Maria();
        await maria.StartAsync();
        await using var connection = new MySqlConnector.MySqlConnection(maria["db"].Access["connectionString"]);
        await connection.OpenAsync();
        await using var create = new MySqlConnector.MySqlCommand(
            "CREATE EVENT interest ON SCHEDULE EVERY 1 HOUR DO UPDATE accounts SET balance = balance + 1", connection);

        Assert.False(await CanChangeByItselfAsync(maria, "db"));
        await create.ExecuteNonQueryAsync();
        Assert.True(await CanChangeByItselfAsync(maria, "db"));
    }

    private static async Task<string> FailAsync(Shop shop, SweepOptions options)
    {
        var web = shop["web"];
        var failure = await Assert.ThrowsAsync<SweepException>(
            () => shop.SweepAsync(web, token => web.HttpClient.PostAsync("/two-inserts", token), options));
        Assert.Equal(SweepFindings.WrongData, failure.Findings);
        return failure.Message;
    }

    private static Task<bool> CanChangeByItselfAsync(SystemFixture fixture, string server) =>
        fixture.Topology.Parts.Services.Provider.GetServices<KitRecordReaders>().SelectMany(kit => kit.Create())
            .Single(entry => entry.Server == server).Reader.CanChangeByItselfAsync(CancellationToken.None);

    [ObserveConnections]
    private sealed class RepairingShop() : SystemFixture(
        Schema.Database,
        Schema.Application("web") with { Environment = new() { ["Db"] = "{db:connectionString}", ["Repairs"] = "on" } });
}
