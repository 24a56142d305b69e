using Npgsql;

namespace Outbox.Service;

/// <summary>Stores an order and its message in one transaction. <see cref="OutboxRelay"/> publishes the message later.</summary>
public sealed class OutboxOrders(NpgsqlDataSource database)
{
    public async Task PlaceAsync()
    {
        await using var connection = await database.OpenConnectionAsync();
        await using var transaction = await connection.BeginTransactionAsync();
        await using var order = new NpgsqlCommand("INSERT INTO orders DEFAULT VALUES RETURNING id", connection);
        await using var message = new NpgsqlCommand("INSERT INTO outbox VALUES ($1)", connection);
        message.Parameters.AddWithValue((await order.ExecuteScalarAsync())!);
        await message.ExecuteNonQueryAsync();
        await transaction.CommitAsync();
    }
}
