using System.Data.Common;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Testcontainers.Tests;

/// <summary>Sweeps two bugs and their correct twins on a module without a kit and without an invariant, in portable SQL.</summary>
/// <param name="system">Has a server <c>db</c> with the tables <c>accounts</c> and <c>orders</c>.</param>
/// <param name="driver">Its driver.</param>
/// <param name="connectionString">The application's connection string. Default: that of <c>db</c>.</param>
internal sealed class ModuleSweeps(SystemFixture system, DbProviderFactory driver, string? connectionString = null)
{
    private const string Insert = "INSERT INTO orders (code) SELECT 'tea'";

    public async Task RunAsync()
    {
        var races = new RaceOptions { Arrange = _ => RunAsync("INSERT INTO accounts VALUES (1, 100)"), FreeRuns = 3 };
        var options = new SweepOptions { RecoveryTimeout = TimeSpan.Zero };

        var lostUpdate = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(_ => DepositAsync(), races));
        var atomic = await system.SweepRacesAsync(_ => DepositAtomicallyAsync(), races);
        var doubleInsert = await Assert.ThrowsAsync<SweepException>(
            () => system.SweepLostResponsesAsync(_ => ReadAndInsertAsync(), options));
        var points = await system.SweepLostResponsesAsync(_ => OpenAccountAsync(), options);

        Assert.Contains("balance=110", lostUpdate.Message, StringComparison.Ordinal);
        Assert.True(atomic.Orders.Count > 2, atomic.ToString());
        Assert.Equal(SweepFindings.WrongData, doubleInsert.Findings);
        Assert.Contains("code=tea", doubleInsert.Message, StringComparison.Ordinal);
        Assert.NotEmpty(points);
    }

    private async Task DepositAsync()
    {
        var balance = (int)(await RunAsync("SELECT balance FROM accounts"))!;
        await RunAsync(FormattableString.Invariant($"UPDATE accounts SET balance = {balance + 10}"));
    }

    private async Task DepositAtomicallyAsync()
    {
        await RunAsync("UPDATE accounts SET balance = balance + 10");
        await RunAsync(Insert);
    }

    private async Task ReadAndInsertAsync()
    {
        await RunAsync("SELECT 1");
        await RetryAsync(Insert);
    }

    private async Task OpenAccountAsync()
    {
        try
        {
            await RetryAsync("INSERT INTO accounts VALUES (2, 0)");
        }
        catch (DbException)
        {
            // The key has refused the retry, because the first attempt has succeeded.
            Assert.Equal(0, await RunAsync("SELECT balance FROM accounts WHERE id = 2"));
        }
    }

    private async Task RetryAsync(string sql)
    {
        try
        {
            await RunAsync(sql);
        }
        catch (DbException)
        {
            await RunAsync(sql);
        }
    }

    private async Task<object?> RunAsync(string sql)
    {
        await using var connection = driver.CreateConnection()!;
        connection.ConnectionString = connectionString ?? system["db"].Access["connectionString"];
        await connection.OpenAsync();
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        return await command.ExecuteScalarAsync();
    }
}
