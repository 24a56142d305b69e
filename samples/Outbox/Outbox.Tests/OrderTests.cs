using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;
using Outbox.Service;

namespace Outbox.Tests;

public sealed class OrderTests(OrderSystem shop, TestDatabase database, RabbitMqServer broker) : IClassFixture<OrderSystem>
{
    private readonly Instance _web = shop["web"];

    [Fact]
    public async Task The_sweep_finds_the_lost_message_of_the_naive_version()
    {
        // This version has nothing that could recover.
        var options = new SweepOptions { RecoveryTimeout = TimeSpan.Zero };

        var failure = await Assert.ThrowsAsync<SweepException>(
            () => shop.SweepAsync(_web, token => PostAsync("/naive/orders", token), AssertPublishedAsync, options));

        // The client ends its activity when it has queued the message for sending, so a crash after it may or may not lose the message.
        var certain = failure.BrokenPoints.Where(point => point != "after RabbitMQ.Client.Publisher #1");
        Assert.Equal(["after Npgsql #1", "before RabbitMQ.Client.Publisher #1"], certain);
        Assert.Matches("killed after Npgsql: INSERT INTO orders .*: 1 orders, 0 messages", failure.Message);
    }

    [Fact]
    public async Task The_sweep_finds_nothing_in_the_version_with_an_outbox()
    {
        var points = await shop.SweepAsync(_web, token => PostAsync("/outbox/orders", token), AssertPublishedAsync);

        Assert.Equal(["before Npgsql #1", "after Npgsql #1", "before Npgsql #2", "after Npgsql #2"], points);
    }

    [Fact]
    public async Task The_outbox_is_published_after_a_crash()
    {
        await using var point = await _web.FailurePoints.SetAsync("outbox-read", Fail.Crash.Once());

        // The crash may come before the response.
        await Task.WhenAny(PostAsync("/outbox/orders"));
        await point.WaitForHitAsync();
        Assert.Equal(0, await CountMessagesAsync());
        await _web.RestartAsync();

        await shop.Topology.WaitForAsync("the message is published", async token => await CountMessagesAsync(token) > 0);
    }

    [Fact]
    public async Task Two_requests_that_have_both_read_the_stock_lose_an_update()
    {
        await using var point = await _web.FailurePoints.SetAsync("stock-read", Fail.Pause);

        var requests = Task.WhenAll(PostAsync("/stock/take"), PostAsync("/stock/take"));
        await point.WaitForHitAsync(count: 2);
        point.Release();
        await requests;

        Assert.Equal(9, await database.ExecuteScalarAsync<int>("SELECT count FROM stock"));
    }

    private async Task PostAsync(string path, CancellationToken cancellationToken = default)
    {
        using var response = await _web.HttpClient.PostAsync(path, content: null, cancellationToken);
        response.EnsureSuccessStatusCode();
    }

    /// <summary>A message may be published twice, but not without its order.</summary>
    private async Task AssertPublishedAsync(CancellationToken cancellationToken)
    {
        var orders = await database.ExecuteScalarAsync<long>("SELECT count(*) FROM orders", cancellationToken: cancellationToken);
        var messages = await CountMessagesAsync(cancellationToken);
        Assert.True(orders > 0 == messages > 0, $"{orders} orders, {messages} messages");
    }

    private async Task<long> CountMessagesAsync(CancellationToken cancellationToken = default) =>
        (await broker.GetQueueLengthsAsync(cancellationToken))[Publisher.Queue];
}
