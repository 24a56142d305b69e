using Microsoft.EntityFrameworkCore;

namespace LostCommit;

/// <summary>The code under test. It stores a payment in a transaction, which EF Core repeats after a transient error.</summary>
public sealed class Checkout(string connectionString)
{
    /// <summary>Has a bug: when the commit fails, the second attempt finds nothing to save, commits, and reports success.</summary>
    public async Task PayAsync(int amount)
    {
        await using var shop = new ShopContext(connectionString);
        shop.Payments.Add(new Payment { Amount = amount });
        await shop.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await shop.Database.BeginTransactionAsync();
            await shop.SaveChangesAsync();
            await transaction.CommitAsync();
        });
    }

    /// <summary>The fix: the context keeps its changes until they are committed.</summary>
    public async Task PaySafelyAsync(int amount)
    {
        await using var shop = new ShopContext(connectionString);
        shop.Payments.Add(new Payment { Amount = amount });
        await shop.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            await using var transaction = await shop.Database.BeginTransactionAsync();
            await shop.SaveChangesAsync(acceptAllChangesOnSuccess: false);
            await transaction.CommitAsync();
        });
        shop.ChangeTracker.AcceptAllChanges();
    }

    private sealed class ShopContext(string connectionString) : DbContext
    {
        public DbSet<Payment> Payments => Set<Payment>();

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.UseNpgsql(connectionString, npgsql => npgsql.EnableRetryOnFailure());
    }

    private sealed class Payment
    {
        public Guid Id { get; set; }

        public int Amount { get; set; }
    }
}
