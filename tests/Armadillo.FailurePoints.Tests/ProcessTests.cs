using Armadillo.Testing;
using Armadillo.Testing.Events;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

[assembly: ArmadilloTestFramework]

namespace Armadillo.FailurePoints.Tests;

public sealed class Web() : SystemFixture(
    new ApplicationSpec<Program>("web") { ObserveActivities = true },
    new ServerSpec("sleep", "1000") { Name = "other" })
{
    public Task<string> HitAsync(string name) => this["web"].HttpClient.GetStringAsync($"/hit?name={Uri.EscapeDataString(name)}");

    protected override void ConfigureServices(IServiceCollection services) => services
        .Configure<ArmadilloOptions>(options => options.Retention = Retention.Delete)
        .Configure<TestOptions>(options => options.FailureBundles = false);
}

/// <summary>Failure points of an application in a process of its own.</summary>
public sealed class ProcessTests(Web web) : IClassFixture<Web>
{
    private FailurePointSet Points => web["web"].FailurePoints;

    [Fact]
    public async Task The_mode_selects_the_callers_and_texts_stay_as_they_are()
    {
        const string Name = "naïve name\n%20";
        await using (var point = await Points.SetAsync(Name, Fail.Return("a b\nç").AfterSkipping(1).Times(2)))
        {
            Assert.Equal(["passed", "a b\nç", "a b\nç", "passed"], await HitAsync(Name, 4));
            Assert.Equal(2, await point.CountHitsAsync());
        }

        await using (await Points.SetAsync("na*", Fail.Throw("on purpose")))
        {
            Assert.Equal(("threw: on purpose", "passed"), (await web.HitAsync(Name), await web.HitAsync("other")));
        }

        Assert.Equal("passed", await web.HitAsync(Name));
        Assert.Contains(web.Topology.Events.Events, e => e is Note { Instance: "web", Text: "failure point 'na*' set: throw" });
    }

    [Fact]
    public async Task A_seed_selects_the_same_callers_again()
    {
        var runs = new List<List<string>>();
        for (var run = 0; run < 2; run++)
        {
            await using var point = await Points.SetAsync("random", Fail.Return("hit").WithProbability(0.5, seed: 7));
            runs.Add(await HitAsync("random", 20));
        }

        Assert.Equal(runs[0], runs[1]);
        Assert.Equal(["hit", "passed"], runs[0].Distinct().Order());
    }

    [Fact]
    public async Task Paused_callers_continue_in_their_order_and_a_delay_ends_by_itself()
    {
        await using var pause = await Points.SetAsync("wait", Fail.Pause.Times(2));
        await using var delay = await Points.SetAsync("wait", Fail.Delay(TimeSpan.FromMilliseconds(1)));
        var first = web.HitAsync("wait");
        await pause.WaitForHitAsync();
        var second = web.HitAsync("wait");
        await pause.WaitForHitAsync(count: 2);

        pause.ReleaseOne();

        Assert.Equal(("passed", "passed"), (await first, await web.HitAsync("wait")));
        Assert.Equal((false, 1), (second.IsCompleted, await delay.CountHitsAsync()));
        await pause.DisposeAsync();
        Assert.Equal("passed", await second);
    }

    [Fact]
    public async Task A_crash_is_expected_and_only_points_that_ask_for_it_survive_the_restart()
    {
        await using var crash = await Points.SetAsync("fatal", Fail.Crash);
        await using var kept = await Points.SetAsync("kept", Fail.Return("still set").AcrossRestarts());
        await Assert.ThrowsAsync<HttpRequestException>(() => web.HitAsync("fatal"));
        await crash.WaitForHitAsync();
        Assert.Equal(InstanceState.Stopped, web["web"].State);

        await using var atStart = await Points.SetAsync("starting", Fail.Crash);
        await Assert.ThrowsAnyAsync<Exception>(() => web["web"].StartAsync());
        await atStart.WaitForHitAsync();
        await web["web"].RestartAsync();

        Assert.Equal(("passed", "still set"), (await web.HitAsync("fatal"), await web.HitAsync("kept")));
        Assert.Empty(web.Topology.CrashReports.All);
    }

    [Fact]
    public async Task An_outgoing_request_is_a_point_with_no_change_to_the_code()
    {
        await using var point = await Points.SetAsync("after System.Net.Http: GET /hit", Fail.Throw());

        using var response = await web["web"].HttpClient.GetAsync("/call");

        Assert.Equal((500, 1), ((int)response.StatusCode, await point.CountHitsAsync()));
    }

    [Fact]
    public async Task A_sweep_ignores_other_work_and_says_when_it_proves_nothing()
    {
        var options = new SweepOptions { Throw = true, RecoveryTimeout = TimeSpan.Zero, Arrange = _ => web.HitAsync("called") };
        var client = web["web"].HttpClient;
        var responses = new List<int>();

        var points = await web.SweepAsync(web["web"], CallAsync, _ => web.HitAsync("called"), options);

        Assert.Equal(["before System.Net.Http #1", "called #1", "after System.Net.Http #1"], points);
        Assert.Equal([200, 500, 200, 500], responses);
        Assert.Single(await web.SweepAsync(web["web"], CallAsync, Nothing, options with { Only = "called #1" }));
        await AssertFailsAsync("passed no failure point", Nothing, Nothing, options);
        await AssertFailsAsync("It passes: before", CallAsync, Nothing, options with { Only = "called #2" });
        await AssertFailsAsync("even without a failure: never", CallAsync, _ => throw new InvalidOperationException("never"), options);

        static Task Nothing(CancellationToken token) => Task.CompletedTask;

        async Task CallAsync(CancellationToken token) => responses.Add((int)(await client.GetAsync("/call", token)).StatusCode);

        async Task AssertFailsAsync(
            string expected, Func<CancellationToken, Task> action, Func<CancellationToken, Task> invariant, SweepOptions sweep)
        {
            var failure = await Assert.ThrowsAsync<SweepException>(() => web.SweepAsync(web["web"], action, invariant, sweep));
            Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_server_without_failure_points_refuses_them()
    {
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => web["other"].FailurePoints.SetAsync("any", Fail.Crash));

        Assert.StartsWith("other has no failure points", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cleanup_reports_points_that_were_never_hit_and_ends_the_rest()
    {
        await using var tests = new TestSeries<Web>(() => new Web());
        await tests.Fixture.StartAsync();
        var application = tests.Fixture["web"];
        Task? held = null;

        var (output, problems) = await tests.TryRunAsync(
            async () =>
            {
                await application.FailurePoints.SetAsync("order-comitted", Fail.Crash);
                await application.FailurePoints.SetAsync("optional", Fail.Crash.AllowNoEffect().AcrossRestarts());
                var pause = await application.FailurePoints.SetAsync("order-committed", Fail.Pause.AcrossRestarts());
                held = tests.Fixture.HitAsync("order-committed");
                await pause.WaitForHitAsync();
            },
            [tests.Fixture]);

        Assert.Equal(
            "The failure point 'order-comitted' of web (crash) was never hit. The nearest name that was passed is 'order-committed'. "
            + "If that may happen, add AllowNoEffect().",
            Assert.IsType<FailurePointNotHitException>(Assert.Single(problems)).Message);
        Assert.Contains("still held a caller", output, StringComparison.Ordinal);
        await Task.WhenAny(held!);
        Assert.Equal(("passed", "passed"), (await tests.Fixture.HitAsync("order-committed"), await tests.Fixture.HitAsync("optional")));
    }

    private async Task<List<string>> HitAsync(string name, int count)
    {
        var responses = new List<string>();
        while (responses.Count < count)
        {
            responses.Add(await web.HitAsync(name));
        }

        return responses;
    }
}
