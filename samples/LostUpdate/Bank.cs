using System.ComponentModel.DataAnnotations;
using Microsoft.EntityFrameworkCore;

namespace LostUpdate;

/// <summary>The code under test: two ways to add money to an account.</summary>
public sealed class Bank(string connectionString)
{
    private const int MaxAttempts = 3;

    /// <summary>Reads the balance and writes it back, so it overwrites a deposit that was made in between.</summary>
    public async Task DepositAsync(int amount, CancellationToken cancellationToken)
    {
        await using var context = new BankContext(connectionString);
        var account = await context.Accounts.SingleAsync(cancellationToken);
        account.Balance += amount;
        await context.SaveChangesAsync(cancellationToken);
    }

    /// <summary>The fix: the update matches only the version that was read. After a conflict, the deposit starts again.</summary>
    public async Task DepositWithTokenAsync(int amount, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            await using var context = new BankContext(connectionString);
            var account = await context.VersionedAccounts.SingleAsync(cancellationToken);
            account.Balance += amount;
            account.Version++;
            try
            {
                await context.SaveChangesAsync(cancellationToken);
                return;
            }
            catch (DbUpdateConcurrencyException) when (attempt < MaxAttempts)
            {
                // Another deposit was faster.
            }
        }
    }
}

public sealed class BankContext(string connectionString) : DbContext
{
    public DbSet<Account> Accounts => Set<Account>();

    public DbSet<VersionedAccount> VersionedAccounts => Set<VersionedAccount>();

    protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder.UseNpgsql(connectionString);
}

public sealed class Account
{
    public int Id { get; set; }

    public int Balance { get; set; }
}

public sealed class VersionedAccount
{
    public int Id { get; set; }

    public int Balance { get; set; }

    [ConcurrencyCheck]
    public int Version { get; set; }
}
