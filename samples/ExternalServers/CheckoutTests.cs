using WireMock.RequestBuilders;
using WireMock.ResponseBuilders;
using WireMock.Server;

namespace ExternalServers;

public sealed class CheckoutTests(Shop shop, IFaults faults) : IClassFixture<Shop>
{
    private readonly string _database = shop["db"].Access["connectionString"];
    private readonly Uri _payments = new(shop["payments"].Access["url"]);

    [Fact]
    public async Task A_charge_whose_response_is_lost_is_repeated_with_the_same_key()
    {
        await faults.ResetConnectionsAsync(shop["payments"].Connections.Responses().Next(1));

        await new Checkout(_database, _payments).PlaceOrderAsync();

        Assert.Equal(2, shop.Charges.Count);
        await AssertOneOrderAsync(CancellationToken.None);
    }

    [Theory]
    [InlineData(500)]
    [InlineData(503)]
    public async Task A_mapping_that_a_test_adds_does_not_reach_the_next_one(int status)
    {
        var stub = shop["payments"].GetHandle<WireMockServer>();
        Assert.Single(stub.Mappings);

        stub.Given(Request.Create().WithPath("/charges")).AtPriority(-1).RespondWith(Response.Create().WithStatusCode(status));

        Assert.Equal(status, (int)(await shop["payments"].HttpClient.PostAsync("/charges", null)).StatusCode);
    }

    [Fact]
    public async Task The_connection_string_stays_valid_when_the_container_is_killed_and_restarted()
    {
        await new Checkout(_database, _payments).PlaceOrderAsync();
        await Checkout.ExecuteAsync(_database, "CHECKPOINT");

        await shop["db"].KillAsync();
        await shop["db"].RestartAsync();

        await AssertOneOrderAsync(CancellationToken.None);
    }

    [Fact]
    public async Task No_lost_response_charges_or_stores_twice()
    {
        var points = await shop.SweepLostResponsesAsync(new Checkout(_database, _payments).PlaceOrderAsync, AssertOneOrderAsync);

        Assert.Equal(["after POST /charges", "after INSERT orders"], points);
    }

    [Fact]
    public async Task The_sweep_finds_a_retry_without_an_idempotency_key()
    {
        var checkout = new Checkout(_database, _payments) { ReusesKey = false };
        var options = new SweepOptions { RecoveryTimeout = TimeSpan.Zero };

        var failure = await Assert.ThrowsAsync<SweepException>(
            () => shop.SweepLostResponsesAsync(checkout.PlaceOrderAsync, AssertOneOrderAsync, options));

        Assert.Equal(["after POST /charges"], failure.BrokenPoints);
    }

    /// <summary>Every test expects exactly one order, so each of them also checks the reset.</summary>
    private async Task AssertOneOrderAsync(CancellationToken cancellationToken)
    {
        Assert.Equal(1L, await Checkout.ExecuteAsync(_database, "SELECT count(*) FROM orders", cancellationToken));
        Assert.Single(shop.Charges.Distinct());
    }
}
