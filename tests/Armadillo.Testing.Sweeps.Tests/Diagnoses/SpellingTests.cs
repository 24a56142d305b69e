using Microsoft.EntityFrameworkCore;

namespace Armadillo.Testing.Sweeps.Tests.Diagnoses;

[Needs("postgres")]
public sealed class SpellingTests(Ledger system) : IClassFixture<Ledger>
{
    [Theory]
    [InlineData("TagWith")]
    [InlineData("TagWithCallSite")]
    [InlineData("a comment")]
    [InlineData("80 columns")]
    public async Task A_lost_update_has_its_kind_and_its_fix_however_the_read_is_spelled(string spelling)
    {
        var options = new DbContextOptionsBuilder().UseNpgsql(system["db"].Access["connectionString"]).Options;
        var columns = Enumerable.Range(0, 80).Select(number => $"balance AS one_of_the_many_columns_{number}");
        var wide = $"SELECT {string.Join(", ", columns)}, id, balance FROM accounts WHERE id = 1";

        var failure = await Assert.ThrowsAsync<SweepException>(
            () => system.SweepRacesAsync(DepositAsync, new RaceOptions { FreeRuns = 0 }));

        Assert.StartsWith("Lost update of accounts.balance", failure.Message, StringComparison.Ordinal);
        Assert.Contains("Fix: let the database compute the value", failure.Message, StringComparison.Ordinal);

        async Task DepositAsync(CancellationToken token)
        {
            await using var ledger = new CallSites.Ledger(options);
            var query = spelling switch
            {
                "TagWith" => ledger.Accounts.TagWith("the account's balance").Where(account => account.Id == 1),
                "TagWithCallSite" => ledger.Accounts.TagWithCallSite().Where(account => account.Id == 1),
                "a comment" => ledger.Accounts.FromSqlRaw("SELECT id, balance -- both\nFROM accounts WHERE id = 1"),
                _ => ledger.Accounts.FromSqlRaw(wide),
            };
            (await query.ToListAsync(token))[0].Balance += 10;
            await ledger.SaveChangesAsync(token);
        }
    }
}
