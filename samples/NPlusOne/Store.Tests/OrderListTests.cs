using Armadillo.Testing.Recordings;
using Microsoft.Extensions.DependencyInjection;
using Store.Web;
using Xunit.Abstractions;

namespace Store.Tests;

public sealed class StoreFixture() : WebFixture<StoreContext>(new PostgresSpec { Name = "Store" })
{
    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        await using var scope = Services.CreateAsyncScope();
        var store = scope.ServiceProvider.GetRequiredService<StoreContext>();
        store.AddRange(Enumerable.Range(0, 100).Select(_ => new Order { Lines = [new Line { Product = "tea" }] }));
        await store.SaveChangesAsync(cancellationToken);
    }
}

public sealed class OrderListTests(StoreFixture store, ITestOutputHelper output)
{
    private readonly HttpClient _client = store.CreateClient();

    [Fact]
    public async Task A_recording_finds_the_query_in_the_loop()
    {
        var sent = await store.RecordRequestsAsync(() => _client.GetStringAsync("/orders/one-by-one"));

        // Your test would just call the assertion, and fail.
        var failure = Assert.Throws<RequestAssertionException>(() => sent.AssertNoRepeats());
        output.WriteLine(failure.Message);
        Assert.Matches("""100 × SELECT .* FROM "Lines" AS l WHERE l."OrderId" = \?\s+to Store, from OrderLists.cs:14""", failure.Message);
    }

    [Fact]
    public async Task The_fixed_list_takes_one_query()
    {
        var sent = await store.RecordRequestsAsync(() => _client.GetStringAsync("/orders"));

        sent.AssertAtMost(1, Requests.Reading());
        sent.AssertNoRepeats();
    }

    [Fact]
    public async Task The_polls_of_the_worker_are_left_out()
    {
        var worker = store.Services.GetRequiredService<ShippingWorker>();

        var sent = await store.RecordRequestsAsync(() => Task.WhenAll(_client.GetStringAsync("/orders"), worker.NextPoll));

        Assert.Empty(sent.Where(Requests.Writing()));
        Assert.Equal(100, Assert.Single(sent).RowCount);
        Assert.NotEqual(0, sent.BackgroundCount);
    }
}
