using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace Examples.Sweeps;

#region docs/sweeps/sweeps.md
[ObserveConnections]
public sealed class Bank() : PostgresFixture(SqlMigration.FromSql("""
    CREATE TABLE wallets (id int PRIMARY KEY, cents int NOT NULL);
    CREATE TABLE payments (id uuid PRIMARY KEY, cents int NOT NULL, created timestamptz NOT NULL DEFAULT now());
    INSERT INTO wallets VALUES (1, 500);
    """))
{
    public async Task<object?> ExecuteAsync(string sql, CancellationToken token)
    {
        await using var connection = new NpgsqlConnection(ConnectionString);
        await connection.OpenAsync(token);
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync(token);
    }
}
#endregion

public sealed class RaceTests(Bank bank) : IClassFixture<Bank>
{
    [Fact]
    public async Task The_page_shows_the_lost_update()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(async () =>
        {
            #region docs/sweeps/sweeps.md
            await bank.SweepRacesAsync(async token =>
            {
                var cents = (int?)await bank.ExecuteAsync("SELECT cents FROM wallets WHERE id = 1", token);
                await bank.ExecuteAsync($"UPDATE wallets SET cents = {cents + 100} WHERE id = 1", token);
            });
            #endregion
        });

        Manual.AssertShows("sweeps/sweeps.md", "Lost update of", failure.Message);
    }
}

public sealed class LostResponseTests(Bank bank) : IClassFixture<Bank>
{
    [Fact]
    public async Task The_page_shows_the_repeated_write()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(async () =>
        {
            #region docs/sweeps/sweeps.md
            await bank.SweepLostResponsesAsync(async token =>
            {
                const string Deposit = "UPDATE wallets SET cents = cents + 100 WHERE id = 1";
                try
                {
                    await bank.ExecuteAsync(Deposit, token);
                }
                catch (NpgsqlException e) when (e.IsTransient)
                {
                    await bank.ExecuteAsync(Deposit, token);
                }
            }, options: new SweepOptions { RecoveryTimeout = TimeSpan.Zero });
            #endregion
        });

        Manual.AssertShows("sweeps/sweeps.md", "Write to wallets", failure.Message);
    }
}

public sealed class VerdictTests(Bank bank) : IClassFixture<Bank>
{
    [Fact]
    public async Task The_page_shows_what_is_compared_and_masked()
    {
        #region docs/sweeps/verdicts.md
        var result = await bank.SweepRacesAsync(async token =>
        {
            await bank.ExecuteAsync($"INSERT INTO payments (id, cents) VALUES ('{Guid.NewGuid()}', 100)", token);
            await bank.ExecuteAsync("UPDATE wallets SET cents = cents + 100 WHERE id = 1", token);
        });
        #endregion

        Manual.AssertShows("sweeps/verdicts.md", "The result equals that of a serial order in", result.ToString());
    }

    [Fact]
    public async Task The_page_shows_the_blind_spot()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(async () =>
        {
            #region docs/sweeps/verdicts.md
            await bank.SweepRacesAsync(async token =>
            {
                var amount = Random.Shared.Next(1, 1_000_000);
                await bank.ExecuteAsync($"UPDATE wallets SET cents = cents + {amount} WHERE id = 1", token);
            });
            #endregion
        });

        Manual.AssertShows("sweeps/verdicts.md", "The sweep has a blind spot", failure.Message);
    }
}

public sealed class CoverageTests(Bank bank) : IClassFixture<Bank>
{
    [Fact]
    public async Task The_summary_says_what_is_left_out()
    {
        var result = await bank.SweepRacesAsync(
            async token =>
            {
                for (var installment = 0; installment < 3; installment++)
                {
                    await bank.ExecuteAsync("UPDATE wallets SET cents = cents - 50 WHERE id = 1", token);
                }
            },
            new RaceOptions { MaxOrders = 4, FreeRuns = 5 });

        Assert.False(result.IsComplete);
        Assert.Contains("the orders beyond MaxOrders, which is 4", result.ToString(), StringComparison.Ordinal);
    }
}
