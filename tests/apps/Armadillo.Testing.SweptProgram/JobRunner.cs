using Npgsql;

namespace Armadillo.Testing.SweptProgram;

/// <summary>Leases jobs as a scheduler does. A job is not idempotent, and runs again when its lease has expired.</summary>
public sealed class JobRunner(Store store, NpgsqlDataSource database) : BackgroundService
{
    private const string Lease = """
        UPDATE jobs SET leased_until = now() + interval '5 s' WHERE leased_until IS NULL OR leased_until < now()
        """;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                if (await TryLeaseAsync(stoppingToken))
                {
                    await store.RunAsync("INSERT INTO orders DEFAULT VALUES");
                    await store.RunAsync("DELETE FROM jobs");
                }
            }
            catch (NpgsqlException)
            {
                // A reset may end its connection.
            }
        }
    }

    /// <summary>The commit gets the same response whether or not there was a job.</summary>
    private async Task<bool> TryLeaseAsync(CancellationToken cancellationToken)
    {
        await using var connection = await database.OpenConnectionAsync(cancellationToken);
        await using var transaction = await connection.BeginTransactionAsync(cancellationToken);
        await using var command = new NpgsqlCommand(Lease, connection);
        var count = await command.ExecuteNonQueryAsync(cancellationToken);
        await transaction.CommitAsync(cancellationToken);
        return count > 0;
    }
}
