using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Tests.FailurePoints;

/// <summary>To whom a point at requests belongs, and what it says when it has not acted.</summary>
public sealed class RequestPointLifetimeTests
{
    private static readonly Requests _charges = Requests.Http("POST", "/charges");

    [Fact]
    public async Task A_point_is_cleared_after_its_test_and_its_hit_is_on_the_timeline()
    {
        await using var tests = new TestSeries<ObservedStub>(() => new());
        var stub = tests.Fixture;

        await tests.RunAsync(async () =>
        {
            await stub.Server.FailurePoints.SetAsync(_charges, HttpErrors.Status(503));
            Assert.Equal("503", await stub.PostAsync("/charges"));
        });
        await tests.RunAsync(async () => Assert.Equal("200 ok", await stub.PostAsync("/charges")));

        var hit = Assert.Single(stub.Topology.Events.Events, entry => entry.Describe().Contains(" hit ", StringComparison.Ordinal));
        Assert.Equal("failure point 'POST /charges' hit by POST /charges: status 503", hit.Describe());
        Assert.Equal(("stub", "test 1"), (hit.Instance, hit.Test));
    }

    [Fact]
    public async Task A_point_that_is_never_hit_fails_its_test_and_lists_what_has_arrived()
    {
        await using var tests = new TestSeries<ObservedStub>(() => new());

        var message = await FindProblemAsync<FailurePointNotHitException>(tests, async stub =>
        {
            await using var point = await stub.Server.FailurePoints.SetAsync(_charges, HttpErrors.Status(503));
            await stub.PostAsync("/charge/17?token=hidden");
            await stub.PostAsync("/charge/18");
        });

        Assert.Contains("'POST /charges' of stub (status 503) was never hit", message, StringComparison.Ordinal);
        Assert.Contains("2 × POST /charge/*", message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", message, StringComparison.Ordinal);
        await tests.RunAsync(() => tests.Fixture.Server.FailurePoints.SetAsync(_charges, Fail.Disconnect.AllowNoEffect()));
    }

    [Fact]
    public async Task A_test_that_fails_for_want_of_its_error_learns_that_it_has_gone_around_the_link()
    {
        await using var tests = new TestSeries<ObservedStub>(() => new());
        using var direct = new HttpClient();

        var output = await tests.RunFailingAsync(async () =>
        {
            await tests.Fixture.Server.FailurePoints.SetAsync(_charges, HttpErrors.Status(503));
            using var response = await direct.PostAsync(new Uri(tests.Fixture.Server.Endpoint!, "/charges"), null);
            Assert.False(response.IsSuccessStatusCode);
        });

        Assert.Contains("was never hit. No request has arrived. The code under test must use", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_that_cannot_be_read_hits_nothing_and_is_named()
    {
        await using var tests = new TestSeries<ObservedStub>(() => new());

        var message = await FindProblemAsync<FailurePointNotHitException>(tests, async stub =>
        {
            await stub.Server.FailurePoints.SetAsync(Requests.Any, Fail.Disconnect);
            using var client = new TcpClient();
            await client.ConnectAsync(IPAddress.Loopback, stub.Server.ClientEndpoint!.Port);
            await client.GetStream().WriteAsync("PRI * HTTP/2.0\r\nmore\r\n\r\n"u8.ToArray());
            await client.GetStream().ReadExactlyAsync(new byte[1]);
        });

        Assert.Contains("because it uses HTTP/2. Let the client use HTTP/1.1", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_that_is_still_held_never_reaches_the_server()
    {
        await using var tests = new TestSeries<ObservedStub>(() => new());
        var stub = tests.Fixture;
        Task held = Task.CompletedTask;

        await tests.RunAsync(async () =>
        {
            var point = await stub.Server.FailurePoints.SetAsync(_charges, Fail.Pause);
            held = stub.PostAsync("/charges");
            await point.WaitForHitAsync();
        });

        await Assert.ThrowsAsync<HttpRequestException>(() => held);
        await tests.RunAsync(() => Assert.Empty(stub.Received));
    }

    [Fact]
    public async Task A_predicate_that_throws_fails_its_test_and_the_request_passes()
    {
        await using var tests = new TestSeries<ObservedStub>(() => new());

        var message = await FindProblemAsync<InvalidOperationException>(tests, async stub =>
        {
            var point = await stub.Server.FailurePoints.SetAsync(
                Requests.Matching(statement => statement.Tables[0].Table == "a"), Fail.Disconnect.AllowNoEffect());
            Assert.Equal("200 ok", await stub.PostAsync("/charges"));
            await Assert.ThrowsAsync<InvalidOperationException>(() => point.WaitForHitAsync());
        });

        Assert.Contains("statement.Tables[0].Table", message, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_predicate_that_hangs_fails_its_test_and_the_request_passes()
    {
        await using var tests = new TestSeries<ObservedStub>(() => new());
        using var ending = new SemaphoreSlim(0);

        var message = await FindProblemAsync<TimeoutException>(tests, async stub =>
        {
            await stub.Server.FailurePoints.SetAsync(Requests.Matching(_ => ending.Wait(Timeout.Infinite)), Fail.Disconnect);
            Assert.Equal("200 ok", await stub.PostAsync("/charges"));
            ending.Release();
        });

        Assert.Contains("It must not block", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_for_a_request_whose_beginning_has_passed_is_refused()
    {
        await using var tests = new TestSeries<ObservedStub>(() => new());

        var message = await FindProblemAsync<NotSupportedException>(tests, async stub =>
        {
            await stub.Server.FailurePoints.SetAsync(_charges, HttpErrors.Status(503).AllowNoEffect());
            Assert.Equal("200 ok", await stub.PostAsync("/charges", new string('x', 9_000_000)));
        });

        Assert.Contains("cannot be applied to POST /charges, because the server has got its beginning", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_point_of_the_fixture_starts_anew_for_each_test()
    {
        await using var tests = new TestSeries<BrokenStub>(() => new());

        for (var round = 0; round < 2; round++)
        {
            await tests.RunAsync(async () =>
            {
                Assert.Equal("503", await tests.Fixture.PostAsync("/charges"));
                Assert.Equal("200 ok", await tests.Fixture.PostAsync("/charges"));
            });
        }

        await tests.RunAsync(static () => { });
    }

    [Fact]
    public async Task A_point_of_a_class_holds_for_its_tests_and_for_no_other()
    {
        await using var tests = new TestSeries<ObservedStub>(() => new());
        var stub = tests.Fixture;
        var broken = new ClassSeries<ObservedStub>(tests, "Broken");
        var other = new ClassSeries<ObservedStub>(tests, "Other");
        await broken.SetUpAsync(async () =>
        {
            await stub.StartAsync();
            await stub.Server.FailurePoints.SetAsync(_charges, HttpErrors.Status(503));
        });
        await other.SetUpAsync(async () =>
        {
            await stub.StartAsync();
            Assert.Equal("200 ok", await stub.PostAsync("/charges"));
        });

        for (var round = 0; round < 2; round++)
        {
            await broken.RunAsync(async () => Assert.Equal("503", await stub.PostAsync("/charges")));
            await other.RunAsync(async () => Assert.Equal("200 ok", await stub.PostAsync("/charges")));
        }

        await broken.EndAsync();
        await other.EndAsync();
    }

    [Fact]
    public async Task Without_an_adapter_a_reset_clears_the_points()
    {
        await using var stub = new ObservedStub();
        await stub.StartAsync();
        await stub.Server.FailurePoints.SetAsync(_charges, HttpErrors.Status(503));
        Assert.Equal("503", await stub.PostAsync("/charges"));

        await stub.ResetAsync();

        Assert.Equal("200 ok", await stub.PostAsync("/charges"));
    }

    [Fact]
    public async Task Without_the_attribute_the_message_names_it()
    {
        await using var stub = new Stub();
        await stub.StartAsync();

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => stub.Server.FailurePoints.SetAsync(_charges, Fail.Pause));

        Assert.Contains("Put [ObserveConnections] on the class of the fixture", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_action_for_the_other_kind_of_point_is_refused()
    {
        await using var stub = new ObservedStub();
        await stub.StartAsync();

        await Assert.ThrowsAsync<NotSupportedException>(() => stub.Server.FailurePoints.SetAsync(_charges, Fail.Throw()));
        await Assert.ThrowsAsync<NotSupportedException>(() => stub.Server.FailurePoints.SetAsync(_charges, Fail.SlowStatement()));
        await Assert.ThrowsAsync<NotSupportedException>(() => stub.Server.FailurePoints.SetAsync("name", Fail.Disconnect));
    }

    [Fact]
    public async Task A_point_with_fewer_hits_than_its_count_fails_the_test_unless_that_is_allowed()
    {
        await using var tests = new TestSeries<ObservedStub>(() => new());
        var threeTimes = HttpErrors.Status(503).Times(3);

        var message = await FindProblemAsync<FailurePointNotHitException>(tests, stub => HitOnceAsync(stub, threeTimes));
        await tests.RunAsync(() => HitOnceAsync(tests.Fixture, threeTimes.AllowNoEffect()));

        Assert.Matches(@"was hit only 1 of 3 times\. .*AllowNoEffect", message);

        static async Task HitOnceAsync(ObservedStub stub, Fail fail)
        {
            await stub.Server.FailurePoints.SetAsync(_charges, fail);
            Assert.Equal("503", await stub.PostAsync("/charges"));
        }
    }

    private static async Task<string> FindProblemAsync<TException>(TestSeries<ObservedStub> tests, Func<ObservedStub, Task> bodyAsync)
        where TException : Exception
    {
        var (_, problems) = await tests.TryRunAsync(() => bodyAsync(tests.Fixture), [tests.Fixture]);
        return Assert.IsType<TException>(Assert.Single(problems)).Message;
    }

    private sealed class BrokenStub : ObservedStub
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Server.FailurePoints.SetAsync(_charges, HttpErrors.Status(503).Once(), cancellationToken);
    }
}
