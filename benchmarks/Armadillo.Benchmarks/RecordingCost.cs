using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RequestFailures;
using Npgsql;

namespace Armadillo.Benchmarks;

/// <summary>Queries through an observed link, with and without a recording, in alternating blocks; and the memory of a long one.</summary>
internal static class RecordingCost
{
    public static async Task RunAsync()
    {
        await using var fixture = new Observed();
        await fixture.StartAsync();
        await using var connection = new NpgsqlConnection(fixture["db"].Access["connectionString"]);
        await connection.OpenAsync();
        await MeasureAsync(blocks: 7, length: 10_000);
        await MeasureAsync(blocks: 100, length: 100);

        var before = GC.GetTotalMemory(forceFullCollection: true);
        var sent = await fixture.RecordRequestsAsync(() => QueryAsync(100_000));
        var unread = GC.GetTotalMemory(forceFullCollection: true) - before;
        sent.AssertAtMost(100_000, Requests.Reading());
        var read = GC.GetTotalMemory(forceFullCollection: true) - before;
        Console.WriteLine($"{sent.Count} requests take {unread / 1e6:F0} MB, and {read / 1e6:F0} MB after an assertion");

        async Task MeasureAsync(int blocks, int length)
        {
            var recorded = new Series($"a query in a recording of {length}");
            var asserted = new Series("the same with an assertion");
            var plain = new Series("without a recording");
            for (var block = -blocks / 3; block < blocks; block++)
            {
                var clock = Stopwatch.StartNew();
                var recording = await fixture.RecordRequestsAsync(() => QueryAsync(length));
                var afterRecording = clock.Elapsed;
                recording.AssertAtMost(length);
                var afterAssertion = clock.Elapsed;
                await QueryAsync(length);
                if (block >= 0)
                {
                    recorded.Add(afterRecording / length);
                    asserted.Add(afterAssertion / length);
                    plain.Add((clock.Elapsed - afterAssertion) / length);
                }
            }

            Series.Print(recorded, plain);
            Series.Print(asserted, plain);
        }

        async Task QueryAsync(int count)
        {
            for (var id = 0; id < count; id++)
            {
                await using var command = new NpgsqlCommand("SELECT o.id, o.state FROM orders AS o WHERE o.id = $1", connection);
                command.Parameters.AddWithValue(id);
                await command.ExecuteNonQueryAsync();
            }
        }
    }

    [ObserveConnections]
    private sealed class Observed() : SystemFixture(new PostgresSpec
    {
        Name = "db",
        Migrations = [SqlMigration.FromSql("CREATE TABLE orders (id int PRIMARY KEY, state text); INSERT INTO orders VALUES (7, 'new')")],
    });
}
