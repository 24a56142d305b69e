using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using MySqlConnector;

namespace Armadillo.Testing.Kits.Tests;

/// <summary>These use the newest MySqlConnector, and the tests of the kit itself the oldest.</summary>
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
    public async Task A_connection_that_no_counter_covers_fails_the_check_while_it_is_open()
    {
        await using var unpooled = new MySqlConnection($"{database.ConnectionString};Pooling=false");

        var opened = await database.RecordRequestsAsync(unpooled.OpenAsync);
        var closed = await database.RecordRequestsAsync(unpooled.CloseAsync);

        Assert.Matches("no counter.*with pooling", Assert.Throws<RequestAssertionException>(opened.AssertNothingLeftOpen).Message);
        closed.AssertNothingLeftOpen();
    }

    [Theory]
    [InlineData("dayofyear(now())", false)]
    [InlineData("next_number()", true)]
    public async Task Only_a_stored_function_in_a_write_may_write_other_tables(string call, bool mayWrite)
    {
        await database.ExecuteAsync("""
            CREATE TABLE numbers (n int); CREATE TABLE counters (n int); CREATE FUNCTION next_number() RETURNS int DETERMINISTIC RETURN 1
            """);

        var sent = await database.RecordRequestsAsync(() => database.ExecuteAsync($"INSERT INTO numbers VALUES ({call})"));

        Assert.Equal(mayWrite, Record.Exception(() => sent.AssertExactly(0, Requests.Writing("counters"))) is not null);
        Assert.Matches("named 'user'", Assert.Throws<RequestAssertionException>(() => sent.Where(Requests.Writing("user"))).Message);
    }
}
