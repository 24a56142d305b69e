namespace Armadillo.Testing.Tests.Baselines;

/// <summary>Cookies and default headers belong to the test that adds them.</summary>
public sealed class ClientStateTests
{
    /// <summary>Sets the cookie that the path names, and responds with the cookies and the user of the request.</summary>
    private const string Script = """
        import http.server, sys
        class Handler(http.server.BaseHTTPRequestHandler):
            def do_GET(self):
                self.send_response(200)
                if self.path != '/':
                    self.send_header('Set-Cookie', self.path[1:] + '; Path=/')
                self.end_headers()
                self.wfile.write(('%s, %s' % (self.headers['Cookie'], self.headers['X-User'])).encode())
        http.server.HTTPServer(('127.0.0.1', int(sys.argv[1])), Handler).serve_forever()
        """;

    [Fact]
    [Needs("python3")]
    public async Task Each_test_begins_with_the_cookies_and_headers_of_the_fixture()
    {
        await using var tests = new TestSeries<Site>(() => new Site());
        for (var test = 0; test < 3; test++)
        {
            await tests.RunAsync(async () =>
            {
                using var client = tests.Fixture.HttpClient;
                Assert.Same(tests.Fixture.Kept, client);
                Assert.Equal("session=fixture, fixture", await client.GetStringAsync("/"));

                await client.GetStringAsync("/session=test");
                await client.GetStringAsync("/cart=full");
                client.DefaultRequestHeaders.Remove("X-User");
                client.DefaultRequestHeaders.Add("X-User", "test");
                Assert.Equal("session=test; cart=full, test", await client.GetStringAsync("/"));
            });
        }
    }

    [Fact]
    [Needs("python3")]
    public async Task A_timeout_and_an_address_that_a_test_sets_do_not_reach_the_next_one()
    {
        await using var tests = new TestSeries<Unused>(() => new Unused());
        for (var test = 0; test < 2; test++)
        {
            await tests.RunAsync(async () =>
            {
                var client = tests.Fixture.HttpClient;
                Assert.Equal("/", client.BaseAddress!.AbsolutePath);
                Assert.NotEqual(TimeSpan.FromHours(1), client.Timeout);

                (client.BaseAddress, client.Timeout) = (new Uri(client.BaseAddress, "a=b"), TimeSpan.FromHours(1));
                Assert.Equal("None, None", await client.GetStringAsync(""));
            });
        }
    }

    private class Unused() : ServerFixture("python3", "-c", Script, "{port}");

    private sealed class Site : Unused
    {
        public HttpClient? Kept { get; private set; }

        protected override Task OnStartedAsync(CancellationToken cancellationToken)
        {
            Kept = HttpClient;
            Kept.DefaultRequestHeaders.Add("X-User", "fixture");
            return Kept.GetStringAsync("/session=fixture", cancellationToken);
        }
    }
}
