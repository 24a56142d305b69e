namespace Outbox.Tests;

public sealed class OrderTests(OrderSystem shop, TestDatabase database) : IClassFixture<OrderSystem>
{
    private readonly Instance _web = shop["web"];

    [Fact]
    public async Task The_sweep_finds_the_lost_message_of_the_naive_version()
    {
        // This version has nothing that could recover.
        var options = new SweepOptions { RecoveryTimeout = TimeSpan.Zero, StopAtFirstFailure = true };

        var failure = await Assert.ThrowsAsync<SweepException>(
            () => shop.SweepAsync(_web, token => PostAsync("/naive/orders", token), options));

        Assert.Contains("after INSERT orders", failure.BrokenPoints);
        Assert.Contains("Writes to orders and queue without one transaction", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_request_the_relay_and_the_consumer_of_the_version_with_an_outbox_survive_every_crash()
    {
        var options = new SweepOptions { Invariant = AssertInvoicedAsync };

        var points = await shop.SweepAsync(_web, token => PostAsync("/outbox/orders", token), options);

        Assert.Superset(
            new HashSet<string>
            {
                "after COMMIT (INSERT orders, INSERT outbox)", // the request
                "after publish orders", // the relay
                "after DELETE outbox",
                "after INSERT invoices", // the consumer
                "after ack",
            },
            points.ToHashSet());
    }

    [Fact]
    public async Task The_outbox_is_published_after_a_crash()
    {
        await using var point = await _web.FailurePoints.SetAsync("outbox-read", Fail.Crash.Once());

        // The crash may come before the response.
        await Task.WhenAny(PostAsync("/outbox/orders"));
        await point.WaitForHitAsync();
        Assert.Equal(0, await CountAsync("invoices"));
        await _web.RestartAsync();

        await shop.Topology.WaitForAsync("the order has its invoice", async token => await CountAsync("invoices", token) > 0);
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
        // HttpClient repeats a request without content when a crash closes its connection, which could store a second order.
        using var content = new StringContent("");
        using var response = await _web.HttpClient.PostAsync(path, content, cancellationToken);
        response.EnsureSuccessStatusCode();
    }

    private async Task AssertInvoicedAsync(CancellationToken cancellationToken)
    {
        var (orders, invoices) = (await CountAsync("orders", cancellationToken), await CountAsync("invoices", cancellationToken));
        Assert.True(orders == invoices, $"{orders} orders, {invoices} invoices");
    }

    private Task<long> CountAsync(string table, CancellationToken cancellationToken = default) =>
        database.ExecuteScalarAsync<long>($"SELECT count(*) FROM {table}", cancellationToken: cancellationToken);
}
