using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RequestFailures;
using Npgsql;

namespace Armadillo.Benchmarks;

/// <summary>Queries through an observed link, with and without a failure point that does not select them, in alternating blocks.</summary>
internal static class UnmatchedPoint
{
    private const int Blocks = 40;
    private const int BlockLength = 500;

    public static async Task RunAsync()
    {
        await using var fixture = new Observed();
        await fixture.StartAsync();
        await using var connection = new NpgsqlConnection(fixture["db"].Access["connectionString"]);
        await connection.OpenAsync();
        await MeasureAsync("SELECT 1", "SELECT 1");
        await MeasureAsync("a row by its key", "SELECT o.id, o.state FROM orders AS o WHERE o.id = 7");
        await MeasureAsync("an update", "UPDATE orders SET state = 'paid' WHERE id = 7");

        async Task MeasureAsync(string name, string sql)
        {
            var (withPoint, without) = (new Series($"{name}, with a point"), new Series($"{name}, without"));
            for (var block = -Blocks; block < Blocks; block++)
            {
                TimeSpan time;
                await using (await fixture["db"].FailurePoints.SetAsync(Requests.Writing("payments"), PostgresErrors.Deadlock))
                {
                    time = await TimeBlockAsync(sql, connection);
                }

                var timeWithout = await TimeBlockAsync(sql, connection);
                if (block >= 0)
                {
                    withPoint.Add(time);
                    without.Add(timeWithout);
                }
            }

            Series.Print(withPoint, without);
        }
    }

    /// <returns>The mean time of a query.</returns>
    private static async Task<TimeSpan> TimeBlockAsync(string sql, NpgsqlConnection connection)
    {
        var begin = Stopwatch.GetTimestamp();
        for (var count = 0; count < BlockLength; count++)
        {
            await using var command = new NpgsqlCommand(sql, connection);
            await command.ExecuteNonQueryAsync();
        }

        return Stopwatch.GetElapsedTime(begin) / BlockLength;
    }

    [ObserveConnections]
    private sealed class Observed() : SystemFixture(new PostgresSpec
    {
        Name = "db",
        Migrations = [SqlMigration.FromSql("CREATE TABLE orders (id int PRIMARY KEY, state text); INSERT INTO orders VALUES (7, 'new')")],
    });
}
