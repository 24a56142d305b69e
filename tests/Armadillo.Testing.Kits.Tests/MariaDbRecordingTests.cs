using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using MySqlConnector;

namespace Armadillo.Testing.Kits.Tests;

/// <summary>The tests of the kit itself have the oldest MySqlConnector, which has no counters.</summary>
[Needs("mariadbd")]
[Collection(nameof(ObservedMariaDb))]
public sealed class MariaDbRecordingTests(TestMariaDb database)
{
    [Fact]
    public async Task The_counters_of_the_driver_show_a_leaked_connection()
    {
        await using var pooled = new MySqlConnection(database.ConnectionString);

        var returned = await database.RecordRequestsAsync(async () =>
        {
            await pooled.OpenAsync();
            await pooled.CloseAsync();
        });
        var leaked = await database.RecordRequestsAsync(pooled.OpenAsync);

        returned.AssertNothingLeftOpen();
        Assert.Throws<RequestAssertionException>(leaked.AssertNothingLeftOpen);
    }

    [Fact]
    public async Task An_open_connection_that_no_counter_covers_gets_a_warning()
    {
        await using var unpooled = new MySqlConnection($"{database.ConnectionString};Pooling=false");

        var sent = await database.RecordRequestsAsync(unpooled.OpenAsync);
        sent.AssertNothingLeftOpen();

        var warning = Assert.Single(sent.Parsed.RecordedAction.Warnings.Printed);
        Assert.Contains("MySqlConnector 2.3.0 or later", warning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dayofyear(now())", false)]
    [InlineData("next_number()", true)]
    public async Task Only_a_stored_function_in_a_write_gets_a_warning(string call, bool warns)
    {
        await database.ExecuteAsync("CREATE TABLE numbers (n int); CREATE FUNCTION next_number() RETURNS int DETERMINISTIC RETURN 1");

        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync($"INSERT INTO numbers VALUES ({call})"));
        sent.AssertExactly(0, Requests.Writing("orders"));

        Assert.Equal(warns, sent.Parsed.RecordedAction.Warnings.Printed.Count > 0);
    }
}
