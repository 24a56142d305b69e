using System.Net.Sockets;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Redis;

namespace Armadillo.Testing.Sweeps.Tests.Effects;

[Collection(nameof(Backend))]
public sealed class LostResponseTests(Backend backend, TestDatabase database)
{
    private static readonly SweepOptions _options = new() { RecoveryTimeout = TimeSpan.Zero };

    [Fact]
    public async Task The_retry_of_EF_Core_stores_a_row_twice_unless_the_application_chooses_the_key()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => SweepAsync("/save", "orders"));
        var points = await SweepAsync($"/save?id={Guid.NewGuid()}", "orders");

        Assert.Contains("after COMMIT (INSERT lines, INSERT orders): 2 orders", failure.Message, StringComparison.Ordinal);
        Assert.Equal(
            [
                "during INSERT lines, INSERT orders", "without COMMIT (INSERT lines, INSERT orders)",
                "after COMMIT (INSERT lines, INSERT orders)",
            ],
            points);
    }

    [Fact]
    public async Task The_standard_resilience_handler_sends_a_POST_twice_which_needs_an_idempotency_key()
    {
        var failure = await Assert.ThrowsAsync<SweepException>(() => SweepAsync("/pay", "charges"));
        var points = await SweepAsync("/pay?key=k1", "charges");

        Assert.Contains("after POST /charges: 2 charges", failure.Message, StringComparison.Ordinal);
        Assert.Equal(["after POST /charges"], points);
    }

    private async Task<IReadOnlyList<string>> SweepAsync(string path, string table)
    {
        await using var factory = backend.CreateFactory();
        using var client = factory.CreateClient();
        return await backend.SweepLostResponsesAsync(token => client.PostAsync(path, token), _ => AssertOneAsync(table), _options);
    }

    private async Task AssertOneAsync(string table)
    {
        var count = await database.CountAsync(table);
        Assert.True(count == 1, $"{count} {table}");
    }
}

[Slow]
[Collection(nameof(Stores))]
public sealed class SweepLimitTests(Stores stores, RedisServer cache)
{
    [Fact]
    public async Task Every_request_on_a_connection_that_cannot_be_read_is_a_point()
    {
        var output = new List<string>();

        var points = await stores.SweepLostResponsesAsync(
            async token =>
            {
                using var client = new TcpClient("127.0.0.1", cache.Instance.ClientEndpoint!.Port);
                using var reader = new StreamReader(client.GetStream());
                await client.GetStream().WriteAsync("PING\r\n"u8.ToArray(), token);
                await reader.ReadLineAsync(token);
                await client.GetStream().WriteAsync("PING\r\n"u8.ToArray(), token);
                await reader.ReadLineAsync(token);
            },
            _ => Task.CompletedTask,
            new SweepOptions { Output = output.Add });

        Assert.Equal(["after request to cache", "after request to cache #2"], points);
        Assert.Contains("what the requests to cache mean, because it uses inline commands", output[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_sweep_without_an_effect_or_with_a_broken_invariant_proves_nothing_and_quotes_the_assertion_on_one_line()
    {
        var reading = await Assert.ThrowsAsync<SweepException>(
            () => stores.SweepLostResponsesAsync(_ => cache.ExecuteAsync("GET", "key"), _ => Task.CompletedTask));
        var broken = await Assert.ThrowsAsync<SweepException>(() => stores.SweepLostResponsesAsync(
            _ => Task.CompletedTask,
            async _ => Assert.Equal("PING", await cache.ExecuteAsync("PING")),
            new SweepOptions { RecoveryTimeout = TimeSpan.Zero }));

        Assert.StartsWith("The action had no lasting effect", reading.Message, StringComparison.Ordinal);
        Assert.Equal(
            "The invariant is broken even without a failure: Assert.Equal() Failure: Strings differ Expected: \"PING\" Actual:   \"PONG\"",
            broken.Message);
        Assert.Empty(reading.BrokenPoints.Concat(broken.BrokenPoints));
    }

    [Fact]
    public async Task A_fixture_that_does_not_observe_its_connections_is_told_the_missing_line()
    {
        await using var plain = new RedisFixture();
        await plain.StartAsync();

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => plain.SweepLostResponsesAsync(_ => Task.CompletedTask, _ => Task.CompletedTask));

        Assert.Contains("Put [ObserveConnections] on RedisFixture, or on a class derived", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_second_recording_that_fails_points_to_the_memory_of_the_application()
    {
        var runs = 0;

        var failure = await Assert.ThrowsAsync<SweepException>(() => stores.SweepLostResponsesAsync(
            _ => ++runs == 1 ? cache.ExecuteAsync("SET", "key", "1") : throw new InvalidOperationException("seen before."),
            _ => Task.CompletedTask));

        Assert.Contains("seen before. The first run was correct, so the application", failure.Message, StringComparison.Ordinal);
    }
}
