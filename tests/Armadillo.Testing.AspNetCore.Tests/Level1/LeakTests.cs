using Armadillo.Testing.Postgres;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.Recordings.Results;
using Npgsql;

namespace Armadillo.Testing.AspNetCore.Tests.Level1;

/// <summary>Beside an application, only the assertion waits for the end of the test's own transaction.</summary>
[Needs("postgres")]
public sealed class LeakTests
{
    [Fact]
    public async Task The_assertion_finds_an_open_transaction_even_if_the_test_has_rolled_back_meanwhile()
    {
        await using var shop = new Scripted(new PostgresSpec { Name = "Shop" }) { IsLevel1 = true };
        await shop.StartAsync();
        await using var connection = new NpgsqlConnection(shop.Topology["Shop"].Access["connectionString"]);
        await connection.OpenAsync();

        var committed = await shop.Servers.RecordRequestsAsync(() => RunAsync("BEGIN; SELECT 1; COMMIT"));
        var undone = await shop.Servers.RecordRequestsAsync(() => RunAsync("BEGIN; SELECT 2"));
        await RunAsync("ROLLBACK");
        var open = await shop.Servers.RecordRequestsAsync(() => RunAsync("BEGIN; SELECT 3"));

        committed.AssertNothingLeftOpen();
        Assert.All([undone, open], sent => Assert.Contains(
            "a transaction open", Assert.Throws<RequestAssertionException>(sent.AssertNothingLeftOpen).Message, StringComparison.Ordinal));

        async Task RunAsync(string sql)
        {
            await using var command = new NpgsqlCommand(sql, connection);
            await command.ExecuteNonQueryAsync();
        }
    }
}
