using Armadillo.FailurePoints;
using Npgsql;

namespace Outbox.Service;

/// <summary>Reads the stock and writes it back, so two requests at once can lose an update.</summary>
public sealed class Stock(NpgsqlDataSource database)
{
    public async Task TakeAsync()
    {
        await using var read = database.CreateCommand("SELECT count FROM stock");
        var count = (int)(await read.ExecuteScalarAsync())!;
        await FailPoint.HitAsync("stock-read");
        await using var write = database.CreateCommand("UPDATE stock SET count = $1");
        write.Parameters.AddWithValue(count - 1);
        await write.ExecuteNonQueryAsync();
    }
}
