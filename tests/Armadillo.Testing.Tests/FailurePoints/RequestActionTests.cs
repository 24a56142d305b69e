using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Tests.FailurePoints;

/// <summary>What a failure point does to the requests that it selects.</summary>
public sealed class RequestActionTests : IAsyncLifetime, IAsyncDisposable
{
    private static readonly Requests _charges = Requests.Http("POST", "/charges*");

    private readonly TestSeries<ObservedStub> _tests = new(() => new());

    private ObservedStub Stub => _tests.Fixture;

    private FailurePointSet Points => Stub.Server.FailurePoints;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _tests.DisposeAsync();

    ValueTask IAsyncDisposable.DisposeAsync() => _tests.DisposeAsync();

    [Fact]
    public Task A_status_comes_with_its_headers_and_body_and_the_server_gets_nothing() => _tests.RunAsync(async () =>
    {
        var headers = new Dictionary<string, string> { ["Retry-After"] = "7" };
        await Points.SetAsync(_charges, HttpErrors.Status(HttpStatusCode.TooManyRequests, """{"why":"zu viel für Zoë"}""", headers).Once());

        using var response = await Stub.Server.HttpClient.PostAsync("/charges/1?key=a", null);

        Assert.Equal(HttpStatusCode.TooManyRequests, response.StatusCode);
        Assert.Equal(TimeSpan.FromSeconds(7), response.Headers.RetryAfter!.Delta);
        Assert.Equal("application/json", response.Content.Headers.ContentType!.MediaType);
        Assert.Equal("""{"why":"zu viel für Zoë"}""", await response.Content.ReadAsStringAsync());
        Assert.Equal("200 ok", await Stub.PostAsync("/charges/2"));
        Assert.Equal(["/charges/2"], Stub.Received);
    });

    [Fact]
    public Task Modes_choose_among_the_selected_requests() => _tests.RunAsync(async () =>
    {
        var point = await Points.SetAsync(_charges, HttpErrors.Status(503).AfterSkipping(1).Times(2));
        var responses = new List<string>();

        foreach (var path in (string[])["/charges", "/other", "/charges", "/charges", "/charges"])
        {
            responses.Add(await Stub.PostAsync(path));
        }

        Assert.Equal(["200 ok", "200 ok", "503", "503", "200 ok"], responses);
        Assert.Equal(2, await point.CountHitsAsync());
    });

    [Fact]
    public Task The_same_seed_makes_the_same_requests_fail() => _tests.RunAsync(async () =>
    {
        var runs = new List<string>();
        for (var run = 0; run < 2; run++)
        {
            await using var point = await Points.SetAsync(_charges, HttpErrors.Status(503).WithProbability(0.5, seed: 1));
            var responses = new List<string>();
            for (var count = 0; count < 10; count++)
            {
                responses.Add(await Stub.PostAsync("/charges"));
            }

            runs.Add(string.Join(',', responses));
        }

        Assert.Equal(runs[0], runs[1]);
        Assert.Matches("503.*ok|ok.*503", runs[0]);
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task A_connection_breaks_before_or_after_the_server_has_got_the_request(bool isAfterwards) => _tests.RunAsync(async () =>
    {
        await Points.SetAsync(_charges, (isAfterwards ? Fail.LoseResponse : Fail.Disconnect).Once());

        await Assert.ThrowsAsync<HttpRequestException>(() => Stub.PostAsync("/charges/1"));

        Assert.Equal("200 ok", await Stub.PostAsync("/charges/2"));
        Assert.Equal(isAfterwards ? ["/charges/1", "/charges/2"] : ["/charges/2"], Stub.Received);
    });

    [Fact]
    public Task A_pause_holds_each_request_until_it_is_released() => _tests.RunAsync(async () =>
    {
        var point = await Points.SetAsync(_charges, Fail.Pause);
        var first = Stub.PostAsync("/charges/1");
        await point.WaitForHitAsync();
        var second = Stub.PostAsync("/charges/2");
        await point.WaitForHitAsync(2);
        await Stub.PostAsync("/other");

        point.ReleaseOne();
        await first;
        Assert.Equal(["/other", "/charges/1"], Stub.Received);

        await point.DisposeAsync();
        Assert.Equal("200 ok", await second);
    });

    [Fact]
    public Task A_delay_ends_by_itself_and_a_later_point_then_gets_its_turn() => _tests.RunAsync(async () =>
    {
        var delay = await Points.SetAsync(_charges, Fail.Delay(TimeSpan.FromMilliseconds(20)));
        await Points.SetAsync(_charges, HttpErrors.Status(504).Once());

        Assert.Equal("504", await Stub.PostAsync("/charges"));
        Assert.Equal("200 ok", await Stub.PostAsync("/charges"));
        Assert.Equal(2, await delay.CountHitsAsync());
    });

    [Fact]
    public Task A_text_and_a_predicate_select_by_the_body_and_the_headers() => _tests.RunAsync(async () =>
    {
        await Points.SetAsync(Requests.Containing("card  DECLINED").And(_charges), HttpErrors.Status(402));
        var ofTenants = Requests.Matching((request, _) => request.Headers.Any(header => header.Key == "Tenant"));
        await Points.SetAsync(ofTenants, HttpErrors.Status(403));

        Assert.Equal("200 ok", await Stub.PostAsync("/charges", "card accepted"));
        Assert.Equal("200 ok", await Stub.PostAsync("/other", "card declined"));
        Assert.Equal("402", await Stub.PostAsync("/charges", "a card\ndeclined"));
        Stub.Server.HttpClient.DefaultRequestHeaders.Add("Tenant", "a");
        Assert.Equal("403", await Stub.PostAsync("/other"));
    });

    [Theory]
    [InlineData("""{ "to": "m\u00FCller\u002B1@example.com" }""")]
    [InlineData("to=m%C3%BCller%2B1%40example.com")]
    public Task A_text_is_found_in_an_encoded_body(string body) => _tests.RunAsync(async () =>
    {
        await Points.SetAsync(Requests.Containing("müller+1@example.com"), HttpErrors.Status(402));

        Assert.Equal("402", await Stub.PostAsync("/charges", body));
    });

    [Fact]
    public Task Responses_keep_their_order_in_a_pipeline_and_a_HEAD_gets_no_body() => _tests.RunAsync(async () =>
    {
        await Points.SetAsync(Requests.Http("*", "/b"), HttpErrors.Status(500, "broken"));
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, Stub.Server.ClientEndpoint!.Port);
        using var reader = new StreamReader(client.GetStream());

        await client.GetStream().WriteAsync("GET /a HTTP/1.1\r\n\r\nHEAD /b HTTP/1.1\r\n\r\nGET /b HTTP/1.0\r\n\r\n"u8.ToArray());

        Assert.Matches(@"(?s)^HTTP/1.1 200.*okHTTP/1.1 500[^b]*\r\n\r\nHTTP/1.1 500.*close.*broken$", await reader.ReadToEndAsync());
    });

    [Fact]
    public Task A_request_that_announces_its_body_fails_and_the_client_goes_on() => _tests.RunAsync(async () =>
    {
        await Points.SetAsync(_charges, HttpErrors.Status(413).Once());
        Stub.Server.HttpClient.DefaultRequestHeaders.ExpectContinue = true;

        Assert.Equal("413", await Stub.PostAsync("/charges", new string('x', 5000)));

        Stub.Server.HttpClient.DefaultRequestHeaders.ExpectContinue = false;
        Assert.Equal("200 ok", await Stub.PostAsync("/charges"));
    });

    [Fact]
    public Task A_request_of_several_megabytes_gets_its_error() => _tests.RunAsync(async () =>
    {
        await Points.SetAsync(_charges, HttpErrors.Status(507));

        Assert.Equal("507", await Stub.PostAsync("/charges", new string('x', 6_000_000)));
        Assert.Equal("200 ok", await Stub.PostAsync("/other", new string('x', 20_000_000)));
    });

    [Theory]
    [InlineData("Bad Name", "a")]
    [InlineData("Name", "a\r\nOther: b")]
    [InlineData("content-length", "1")]
    public void A_header_that_would_change_the_response_is_refused(string name, string value) =>
        Assert.Throws<ArgumentException>(() => HttpErrors.Status(500, "", new Dictionary<string, string> { [name] = value }));
}
