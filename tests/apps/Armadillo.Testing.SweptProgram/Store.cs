using Microsoft.EntityFrameworkCore;
using Npgsql;

namespace Armadillo.Testing.SweptProgram;

public sealed class Store(NpgsqlDataSource database)
{
    public const string ReadBalance = "SELECT balance FROM accounts WHERE id = 1";

    public async Task<object?> RunAsync(string sql, params object[] values)
    {
        await using var command = database.CreateCommand(sql);
        command.Parameters.AddRange(values.Select(value => new NpgsqlParameter { Value = value }).ToArray());
        return await command.ExecuteScalarAsync();
    }

    /// <summary>Connects first, because on a busy machine a login can take so long that a sweep stops waiting for its statement.</summary>
    public async Task RunAtOnceAsync(string oneSql, string otherSql)
    {
        await using var first = await database.OpenConnectionAsync();
        await using var second = await database.OpenConnectionAsync();
        await using NpgsqlCommand one = new(oneSql, first), other = new(otherSql, second);
        await Task.WhenAll(one.ExecuteNonQueryAsync(), other.ExecuteNonQueryAsync());
    }

    public async Task CommitAsync(string sql)
    {
        await using var connection = await database.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
        await transaction.CommitAsync();
    }

    /// <summary>Stores an order and its line in one transaction, which EF Core retries after a transient failure.</summary>
    /// <param name="id">The key of both; null lets the database generate the keys, so that a retry stores them again.</param>
    public async Task SaveAsync(Guid? id)
    {
        await using var context = new Context(database);
        context.AddRange(new Order { Id = id ?? Guid.Empty }, new Line { Id = id ?? Guid.Empty });
        await context.SaveChangesAsync();
    }

    private sealed class Context(NpgsqlDataSource database) : DbContext
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) => optionsBuilder
            .UseNpgsql(database, options => options.EnableRetryOnFailure(3, TimeSpan.FromMilliseconds(10), errorCodesToAdd: null));

        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            const string NewId = "gen_random_uuid()";
            modelBuilder.Entity<Order>().ToTable("orders").Property(order => order.Id).HasColumnName("id").HasDefaultValueSql(NewId);
            modelBuilder.Entity<Line>().ToTable("lines").Property(line => line.Id).HasColumnName("id").HasDefaultValueSql(NewId);
        }
    }

    private sealed class Order
    {
        public Guid Id { get; set; }
    }

    private sealed class Line
    {
        public Guid Id { get; set; }
    }
}
