using Npgsql;

namespace Outbox.Service;

/// <summary>Stores an order and then publishes it. If the process dies in between, the message is lost.</summary>
public sealed class NaiveOrders(NpgsqlDataSource database, Publisher publisher)
{
    public async Task PlaceAsync()
    {
        await using var insert = database.CreateCommand("INSERT INTO orders DEFAULT VALUES RETURNING id");
        await publisher.PublishAsync((int)(await insert.ExecuteScalarAsync())!);
    }
}
