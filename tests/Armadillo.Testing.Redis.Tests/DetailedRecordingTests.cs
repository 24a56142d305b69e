using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.RequestFailures;
using StackExchange.Redis;

namespace Armadillo.Testing.Redis.Tests;

/// <summary>These recordings wait for an idle process, which parallel tests would prevent.</summary>
[CollectionDefinition(nameof(IdleProcess), DisableParallelization = true)]
public sealed class IdleProcess;

[Collection(nameof(IdleProcess))]
public sealed class DetailedRecordingTests(TestRedis database) : IClassFixture<ObservedRedis>, IDisposable
{
    private readonly ConnectionMultiplexer _client = ConnectionMultiplexer.Connect(database.ConnectionString);

    private IDatabase Cache => _client.GetDatabase();

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Commands_that_nobody_awaits_belong_to_the_work_that_has_sent_them()
    {
        await CountAsync("earlier:1");

        var sent = await database.RecordRequestsAsync(() => CountAsync("views:1"));

        Assert.Equal(Enumerable.Repeat("INCR views:?", 500), sent.Select(entry => entry.Text));

        Task CountAsync(string key) =>
            Task.WhenAll(Enumerable.Range(0, 500).Select(_ => Cache.StringIncrementAsync(key, flags: CommandFlags.FireAndForget)));
    }

    [Fact]
    public async Task A_command_behind_a_delayed_one_is_recorded()
    {
        await database.FailurePoints.SetAsync(Requests.Writing(), Fail.Delay(TimeSpan.FromMilliseconds(300)).Once());
        var writes = Task.CompletedTask;

        var sent = await database.RecordRequestsAsync(() =>
        {
            writes = WriteInTurnAsync();
            return Task.CompletedTask;
        });

        await writes;
        sent.AssertExactly(2);

        async Task WriteInTurnAsync()
        {
            await Cache.StringSetAsync("a", 1);
            await Cache.StringSetAsync("b", 2);
        }
    }

    [Fact]
    public async Task A_list_from_a_script_refuses_to_be_counted()
    {
        var sent = await database.RecordRequestsAsync(() => Cache.ExecuteAsync("EVAL", "return {1, {2, 3, 4}}", 0));

        Assert.Throws<InvalidOperationException>(() => Assert.Single(sent).RowCount);
    }

    [Fact]
    public async Task A_pipeline_is_one_round_trip_and_a_loop_is_many()
    {
        var options = new RecordingOptions { DetectPipelining = true };
        var reads = Enumerable.Range(0, 3).Select(id => Cache.StringGetAsync($"user:{id}"));

        var loop = await database.RecordRequestsAsync(ReadInTurnAsync, options);
        var pipeline = await database.RecordRequestsAsync(() => Task.WhenAll(reads), options);
        var undetected = await database.RecordRequestsAsync(() => Task.WhenAll(reads));

        Assert.Equal([1, 2, 3], loop.Select(entry => entry.RoundTrip));
        Assert.Equal([1, 1, 1], pipeline.Select(entry => entry.RoundTrip));
        var failure = Assert.Throws<InvalidOperationException>(() => undetected.ByRoundTrip().Count);
        Assert.Contains("DetectPipelining", failure.Message, StringComparison.Ordinal);

        async Task ReadInTurnAsync()
        {
            foreach (var read in reads)
            {
                await read;
            }
        }
    }

    [Fact]
    public async Task A_scan_has_its_count_or_refuses_to_be_counted()
    {
        await Cache.SetAddAsync("tags", ["a", "b", "c"]);

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await Cache.ExecuteAsync("SSCAN", "tags", 0);
            var transaction = Cache.CreateTransaction();
            await Task.WhenAll(transaction.ExecuteAsync("SSCAN", "tags", 0), transaction.ExecuteAsync());
        });

        Assert.Equal(3, sent[0].RowCount);
        Assert.Throws<InvalidOperationException>(() => sent.Sum(entry => entry.RowCount));
        sent.AssertNothingLeftOpen();
    }

    [Fact]
    public async Task Commands_for_another_database_do_not_pass_as_none()
    {
        var other = _client.GetDatabase(database.Number ^ 1);

        var sent = await database.RecordRequestsAsync(() => other.StringGetAsync("user:1"));

        Assert.Throws<RequestAssertionException>(() => sent.AssertAtMost(0, Requests.Reading()));
        Assert.Throws<RequestAssertionException>(() => sent.Count);
        Assert.Throws<RequestAssertionException>(() => sent.Sum(entry => entry.RowCount));
        Assert.Matches("^No requests.\nThe recording is empty, but", sent.ToString());
    }

    [Fact]
    public async Task A_pair_is_one_row_and_a_nested_reply_refuses_to_be_counted()
    {
        await Cache.HashSetAsync("user", [new("name", "Ann"), new("city", "Bonn")]);
        await Cache.StreamAddAsync("events", "kind", "login");

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await Cache.ExecuteAsync("HSCAN", "user", 0, "COUNT", 10);
            await Cache.StreamReadAsync("events", "0-0");
            var transaction = Cache.CreateTransaction();
            await Task.WhenAll(transaction.StreamReadAsync("events", "0-0"), transaction.ExecuteAsync());
        });

        Assert.Equal(2, sent[0].RowCount);
        Assert.DoesNotContain("[1 row]", sent.ToString(), StringComparison.Ordinal);
        Assert.All([sent[1], sent[^2]], entry => Assert.Throws<InvalidOperationException>(() => entry.RowCount));
    }
}
