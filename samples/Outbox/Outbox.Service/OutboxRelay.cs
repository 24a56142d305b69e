using Armadillo.FailurePoints;
using Npgsql;

namespace Outbox.Service;

/// <summary>Publishes the messages of the outbox, each at least once.</summary>
public sealed class OutboxRelay(NpgsqlDataSource database, Publisher publisher) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            await using var next = database.CreateCommand("SELECT min(id) FROM outbox");
            if (await next.ExecuteScalarAsync(stoppingToken) is int order)
            {
                await FailPoint.HitAsync("outbox-read", stoppingToken);
                await publisher.PublishAsync(order);
                await using var delete = database.CreateCommand("DELETE FROM outbox WHERE id = $1");
                delete.Parameters.AddWithValue(order);
                await delete.ExecuteNonQueryAsync(stoppingToken);
            }
        }
    }
}
