using Npgsql;

namespace Armadillo.Testing.FrameworkShop;

/// <summary>A shop that accepts an order at once and stores it in the background, with the default settings of one framework.</summary>
public interface IShop
{
    void Configure(WebApplicationBuilder builder, string database, string? bus);

    Task PrepareAsync(OrderTable orders) => orders.CreateAsync();

    Task PlaceAsync(string product, IServiceProvider services);

    Task<IReadOnlyList<string>> ListAsync(IServiceProvider services) => services.GetRequiredService<OrderTable>().ListAsync();
}

/// <summary>The orders that have been processed.</summary>
public sealed class OrderTable(string connectionString)
{
    public Task CreateAsync() => RunAsync("CREATE TABLE IF NOT EXISTS orders (product text)");

    public Task AddAsync(string product) => RunAsync("INSERT INTO orders VALUES ($1)", product);

    public async Task<IReadOnlyList<string>> ListAsync() =>
        (string[])(await RunAsync("SELECT ARRAY(SELECT product FROM orders ORDER BY 1)"))!;

    private async Task<object?> RunAsync(string sql, string? value = null)
    {
        await using var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand(sql, connection);
        if (value is not null)
        {
            command.Parameters.AddWithValue(value);
        }

        return await command.ExecuteScalarAsync();
    }
}

public sealed record PlaceOrder(string Product);

public sealed record OrderAccepted(string Product);
