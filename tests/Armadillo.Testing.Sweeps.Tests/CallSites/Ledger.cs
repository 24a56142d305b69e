using System.ComponentModel.DataAnnotations.Schema;
using Microsoft.EntityFrameworkCore;

namespace Armadillo.Testing.Sweeps.Tests.CallSites;

internal sealed class Ledger(DbContextOptions options) : DbContext(options)
{
    public DbSet<LedgerAccount> Accounts => Set<LedgerAccount>();

    /// <summary>The relation only gives a split query its second statement.</summary>
    protected override void OnModelCreating(ModelBuilder modelBuilder) =>
        modelBuilder.Entity<LedgerAccount>().HasMany(account => account.Others).WithOne().HasForeignKey(account => account.Balance);
}

[Table("accounts")]
internal sealed class LedgerAccount
{
    [Column("id")]
    public int Id { get; set; }

    [Column("balance")]
    public int Balance { get; set; }

    public List<LedgerAccount> Others { get; } = [];
}

/// <summary>It has awaited before each statement but the first.</summary>
internal sealed class UnitOfWork(Ledger ledger)
{
    public async Task DepositAsync(CancellationToken cancellationToken)
    {
        await using var transaction = await ledger.Database.BeginTransactionAsync(cancellationToken);
        var account = await ledger.Accounts.FirstAsync(account => account.Id == 1, cancellationToken);
        account.Balance++;
        await ledger.SaveChangesAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
    }
}
