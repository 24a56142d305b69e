using Microsoft.EntityFrameworkCore;

namespace Armadillo.Testing.Sweeps.Tests.Diagnoses;

[Needs("postgres")]
[Collection(nameof(Ledger))]
public sealed class SpellingTests(Ledger system)
{
    [Fact]
    public async Task A_lost_update_has_its_kind_and_its_fix_although_the_read_has_tags_a_comment_and_80_columns()
    {
        var options = new DbContextOptionsBuilder().UseNpgsql(system["db"].Access["connectionString"]).Options;
        var columns = Enumerable.Range(0, 80).Select(number => $"balance AS one_of_the_many_columns_{number}");
        var wide = $"SELECT {string.Join(", ", columns)}, id, balance -- all\nFROM accounts WHERE id = 1";

        var failure = await Assert.ThrowsAsync<SweepException>(
            () => system.SweepRacesAsync(DepositAsync, new RaceOptions { FreeRuns = 0 }));

        Assert.StartsWith("Lost update of accounts.balance", failure.Message, StringComparison.Ordinal);
        Assert.Contains("Fix: let the database compute the value", failure.Message, StringComparison.Ordinal);

        async Task DepositAsync(CancellationToken token)
        {
            await using var ledger = new CallSites.Ledger(options);
            var query = ledger.Accounts.FromSqlRaw(wide).TagWith("the account's balance").TagWithCallSite();
            (await query.ToListAsync(token))[0].Balance += 10;
            await ledger.SaveChangesAsync(token);
        }
    }
}
