using Npgsql;

namespace Armadillo.Benchmarks.SweptShop;

/// <summary>One defect for each kind of sweep, and its correct twin.</summary>
public sealed class Shop(NpgsqlDataSource database)
{
    public const string Schema = """
        CREATE TABLE stock (id integer PRIMARY KEY, count integer NOT NULL);
        INSERT INTO stock VALUES (1, 10);
        CREATE TABLE orders (id serial PRIMARY KEY);
        CREATE TABLE invoices (id serial PRIMARY KEY);
        CREATE TABLE payments (id serial PRIMARY KEY, key text UNIQUE);
        """;

    public async Task ReadAndWriteStockAsync()
    {
        var count = (int)(await ExecuteAsync("SELECT count FROM stock"))!;
        await ExecuteAsync($"UPDATE stock SET count = {count - 1}");
    }

    public Task DecrementStockAsync() => ExecuteAsync("UPDATE stock SET count = count - 1");

    public async Task OrderInTwoStepsAsync()
    {
        await ExecuteAsync("INSERT INTO orders DEFAULT VALUES");
        await ExecuteAsync("INSERT INTO invoices DEFAULT VALUES");
    }

    /// <summary>The statements of one command are one transaction.</summary>
    public Task OrderInTransactionAsync() => ExecuteAsync("INSERT INTO orders DEFAULT VALUES; INSERT INTO invoices DEFAULT VALUES");

    public Task PayWithoutKeyAsync() => RetryAsync("INSERT INTO payments DEFAULT VALUES");

    public Task PayWithKeyAsync() => RetryAsync("INSERT INTO payments (key) VALUES ('order-1') ON CONFLICT DO NOTHING");

    private async Task RetryAsync(string sql)
    {
        try
        {
            await ExecuteAsync(sql);
        }
        catch (NpgsqlException e) when (e.IsTransient)
        {
            await ExecuteAsync(sql);
        }
    }

    private async Task<object?> ExecuteAsync(string sql)
    {
        await using var command = database.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}
