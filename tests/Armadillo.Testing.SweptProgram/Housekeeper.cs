using Npgsql;

namespace Armadillo.Testing.SweptProgram;

/// <summary>Writes a heartbeat, polls without finding anything, and makes the same query as a deposit.</summary>
public sealed class Housekeeper(Store store) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await store.RunAsync("UPDATE heartbeats SET at = now()");
                await store.RunAsync("DELETE FROM charges WHERE key = 'expired'");
                await store.RunAsync(Store.ReadBalance);
            }
            catch (NpgsqlException)
            {
                // A reset may end its connection.
            }
        }
    }
}
