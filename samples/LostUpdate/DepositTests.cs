namespace LostUpdate;

[ObserveConnections]
public sealed class BankSystem() : SystemFixture(new PostgresSpec { Name = "db", Migrations = [SqlMigration.FromSql(Schema)] })
{
    private const string Schema = """
        CREATE TABLE "Accounts" AS SELECT 1 AS "Id", 100 AS "Balance";
        CREATE TABLE "VersionedAccounts" AS SELECT 1 AS "Id", 100 AS "Balance", 0 AS "Version";
        """;
}

public sealed class DepositTests(BankSystem system, TestDatabase database) : IClassFixture<BankSystem>
{
    private readonly Bank _bank = new(database.ConnectionString);

    [Fact]
    public async Task One_line_finds_the_lost_update()
    {
        // The deposit races against a copy of itself. Both serial orders end with 120, and one other order with 110.
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(token => _bank.DepositAsync(10, token)));

        Assert.Equal(SweepFindings.WrongData, failure.Findings);
    }

    [Fact]
    public Task One_line_accepts_the_fix() => system.SweepRacesAsync(token => _bank.DepositWithTokenAsync(10, token));

    [Fact]
    public async Task An_invariant_finds_the_lost_update()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => system.SweepRacesAsync(
            token => _bank.DepositAsync(10, token),
            token => _bank.DepositAsync(5, token),
            new RaceOptions { Invariant = token => AssertBalanceAsync("Accounts", token) }));

        // A reads, B reads and writes, and A overwrites that.
        Assert.Equal(["ABBA"], failure.BrokenPoints);
    }

    [Fact]
    public async Task A_concurrency_token_fixes_it()
    {
        var result = await system.SweepRacesAsync(
            token => _bank.DepositWithTokenAsync(10, token),
            token => _bank.DepositWithTokenAsync(5, token),
            new RaceOptions { Invariant = token => AssertBalanceAsync("VersionedAccounts", token) });

        // The same order, after which A notices the conflict, and reads and writes again.
        Assert.Contains("ABBAAA", result.Orders);
    }

    private async Task AssertBalanceAsync(string table, CancellationToken cancellationToken)
    {
        var balance = await database.ExecuteScalarAsync<int>($"""SELECT "Balance" FROM "{table}" """, cancellationToken: cancellationToken);
        Assert.True(balance == 115, $"the balance is {balance}");
    }
}
