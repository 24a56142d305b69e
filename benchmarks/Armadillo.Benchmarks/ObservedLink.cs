using System.Diagnostics;
using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Npgsql;

namespace Armadillo.Benchmarks;

/// <summary>Queries through a link that reads the protocol of PostgreSQL, and to the server's own port, alternately.</summary>
internal static class ObservedLink
{
    public static async Task RunAsync()
    {
        await using var fixture = new Observed();
        await fixture.StartAsync();
        var server = fixture["db"];
        var address = new NpgsqlConnectionStringBuilder(server.Access["connectionString"]);
        await using var linked = new NpgsqlConnection(address.ConnectionString);
        address.Port = server.Endpoint!.Port;
        await using var direct = new NpgsqlConnection(address.ConnectionString);
        await linked.OpenAsync();
        await direct.OpenAsync();
        await MeasureAsync("SELECT 1", "SELECT 1", 2000, linked, direct);
        await MeasureAsync("100 MB of rows", "SELECT repeat('x', 1000) FROM generate_series(1, 100000)", 9, linked, direct);
    }

    private static async Task MeasureAsync(string name, string sql, int rounds, NpgsqlConnection linked, NpgsqlConnection direct)
    {
        var (linkedTimes, directTimes) = (new Series($"{name}, observed"), new Series($"{name}, directly"));
        var allocatedBefore = GC.GetTotalAllocatedBytes();
        for (var round = -rounds / 4; round < rounds; round++)
        {
            var (one, other) = (await TimeAsync(sql, linked), await TimeAsync(sql, direct));
            if (round >= 0)
            {
                linkedTimes.Add(one);
                directTimes.Add(other);
            }
        }

        Series.Print(linkedTimes, directTimes);
        var allocated = (GC.GetTotalAllocatedBytes() - allocatedBefore) / (rounds + (rounds / 4));
        Console.WriteLine($"Both ways together allocated {allocated / 1000} kB for each query.");
    }

    private static async Task<TimeSpan> TimeAsync(string sql, NpgsqlConnection connection)
    {
        var begin = Stopwatch.GetTimestamp();
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
        return Stopwatch.GetElapsedTime(begin);
    }

    [ObserveConnections]
    private sealed class Observed() : SystemFixture(new PostgresSpec { Name = "db" });
}
