using System.Collections.Concurrent;
using Microsoft.AspNetCore.Identity;
using Microsoft.EntityFrameworkCore;
using static Armadillo.Testing.Applications.Tests.Level1.GuardedWrites.SetUpClients;

namespace Armadillo.Testing.Applications.Tests.Level1.GuardedWrites;

/// <summary>Set-ups that add a row for their own class, and then fill a static field without a write.</summary>
internal static class Caches
{
    private static string HashAsIdentity() => new PasswordHasher<string>().HashPassword("ada", "sesame");

    /// <summary>The query of EF Core puts a dynamic method on the stack while the initializer has yet to run.</summary>
    public static class HashInInitializer
    {
        public static Task RunAsync(SetUpClients shop, string own)
        {
            using var context = shop.OpenContext();
            if (context.Orders.Any())
            {
                context.Add(new Order { Product = own });
                context.SaveChanges();
                Assert.True(BCrypt.Net.BCrypt.Verify("sesame", Samples.Hashes[0]));
            }

            return Task.CompletedTask;
        }

        private static class Samples
        {
            public static readonly string[] Hashes = [BCrypt.Net.BCrypt.HashPassword("sesame", 4), HashAsIdentity()];
        }
    }

    public static class LazyHash
    {
        private static readonly Lazy<string> _hash = new(() => BCrypt.Net.BCrypt.HashPassword("sesame", 4));

        public static Task RunAsync(SetUpClients shop, string own)
        {
            shop.Run(Insert(own));
            shop.Run($"SELECT '{_hash.Value}'");
            return Task.CompletedTask;
        }
    }

    public static class HashAfterAwaits
    {
        private static readonly Lazy<string> _hash = new(HashAsIdentity);

        public static async Task RunAsync(SetUpClients shop, string own)
        {
            await using var context = shop.OpenContext();
            context.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
            context.Add(new Order { Product = own });
            await context.SaveChangesAsync();
            Assert.NotEmpty(_hash.Value);
        }
    }

    public static class Lookup
    {
        private static string? _id;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            shop.Run(Insert(own));
            _id ??= shop.Run(Select);
            shop.Run($"UPDATE orders SET product = product WHERE {_id} > 0");
            return Task.CompletedTask;
        }
    }

    public static class AwaitedLookup
    {
        private static string? _id;

        public static async Task RunAsync(SetUpClients shop, string own)
        {
            await shop.RunAsync(Insert(own));
            _id ??= await shop.RunAsync(Select);
        }
    }

    public static class LookupInTransaction
    {
        private static string? _id;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            using var connection = shop.Open();
            Run(connection, $"BEGIN; {Insert(own)}");
            _id ??= Run(connection, Select);
            Run(connection, "UPDATE orders SET product = product; COMMIT");
            return Task.CompletedTask;
        }
    }

    public static class LookupAfterUntracedWrite
    {
        private static string? _id;

        public static Task RunAsync(SetUpClients shop, string own)
        {
            shop.RunUntraced(Insert(own));
            _id ??= shop.Run(Select);
            return Task.CompletedTask;
        }
    }

    public static class TokenForEachUser
    {
        private static readonly ConcurrentDictionary<string, string> _tokens = [];

        public static Task RunAsync(SetUpClients shop, string own)
        {
            _tokens.GetOrAdd($"before {own}", _ => shop.Run(Select));
            shop.Run(Insert(own));
            _tokens.GetOrAdd(own, _ => shop.Run(Select));
            return Task.CompletedTask;
        }
    }
}
