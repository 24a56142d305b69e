using Npgsql;

namespace ExampleShop;

public sealed class Orders(NpgsqlDataSource database)
{
    /// <summary>Creates the table for the examples whose fixture has no migrations.</summary>
    public async Task MigrateAsync()
    {
        await using var command = database.CreateCommand("CREATE TABLE IF NOT EXISTS orders (id serial, product text, quantity integer)");
        await command.ExecuteNonQueryAsync();
    }

    public async Task<bool> PlaceAsync(string product, int quantity)
    {
        await using var command = database.CreateCommand("INSERT INTO orders (product, quantity) VALUES ($1, $2)");
        command.Parameters.AddWithValue(product);
        command.Parameters.AddWithValue(quantity);
        return await command.ExecuteNonQueryAsync() == 1;
    }

    public async Task<long> CountAsync()
    {
        await using var command = database.CreateCommand("SELECT count(*) FROM orders");
        return (long)(await command.ExecuteScalarAsync())!;
    }
}
