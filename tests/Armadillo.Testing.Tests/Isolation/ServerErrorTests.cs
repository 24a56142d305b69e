using Armadillo.Testing.Adapters;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Programs;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Isolation;

/// <summary>Errors of servers that keep running fail the test during which they occur, and no other.</summary>
public sealed class ServerErrorTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-mistakes-").FullName;
    private readonly AssemblyRun _run = new(static _ => { });

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _run.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task A_forbidden_log_text_fails_its_test()
    {
        using var entered = _run.Enter();
        var fixture = new ShellFixture(_root, Shell("server", "trap 'echo a {crash} of something; echo {crash} as always; echo noted' USR1; echo up; while :; do sleep 0.01; done") with
        {
            Readiness = Condition.LogLine("up"),
            ForbiddenLogTexts = ["{crash}"],
            HarmlessLogTexts = ["as always"],
        });
        await fixture.StartAsync();
        var server = fixture.Topology["server"];

        var guilty = await _run.BeginAsync(new FakeTest("guilty"), typeof(object), [fixture], []);
        var noted = fixture.Topology.WaitAsync(Condition.LogLine("noted"), server, TimeSpan.FromSeconds(30));
        await server.SignalAsync(new ProcessSignal(10));
        await noted;
        var problems = await guilty.EndAsync(TestOutcome.Passed, null);
        var innocent = await _run.BeginAsync(new FakeTest("innocent"), typeof(object), [fixture], []);

        Assert.Equal(["a {crash} of something"], Assert.IsType<LogTextException>(Assert.Single(problems)).Lines);
        Assert.Empty(await innocent.EndAsync(TestOutcome.Passed, null));
        await fixture.StopAsync();
    }

    [Fact]
    [Needs("g++")]
    public async Task A_sanitizer_report_fails_its_test()
    {
        using var entered = _run.Enter();
        var fixture = CreateSanitized(SanitizerMode.FailTest);
        await fixture.StartAsync();

        var problems = await OverflowAsync(fixture, "guilty");
        var innocent = await _run.BeginAsync(new FakeTest("innocent"), typeof(object), [fixture], []);

        var report = Assert.Single(Assert.IsType<SanitizerException>(Assert.Single(problems)).Reports);
        Assert.Equal(("server", "guilty", Crasher.GetLineNumber("overflow")), (report.Instance, report.Test, report.UserCodeFrame?.Line));
        Assert.Empty(await innocent.EndAsync(TestOutcome.Passed, null));
        await fixture.StopAsync();
    }

    [Fact]
    [Needs("g++")]
    public async Task With_FailAtStop_a_sanitizer_report_fails_the_stop_of_the_topology()
    {
        using var entered = _run.Enter();
        var fixture = CreateSanitized(SanitizerMode.FailAtStop);
        await fixture.StartAsync();

        Assert.Empty(await OverflowAsync(fixture, "guilty"));
        var failure = await Assert.ThrowsAsync<TopologyStopException>(fixture.StopAsync);

        var report = Assert.IsType<SanitizerException>(Assert.Single(failure.StopResult.Problems));
        Assert.EndsWith($"at crasher.cpp:{Crasher.GetLineNumber("overflow")}, during guilty", report.Message, StringComparison.Ordinal);
        Assert.All(failure.StopResult.Instances, instance => Assert.True(instance.IsClean));
    }

    [Fact]
    [Needs("g++")]
    public async Task A_leak_in_a_replaced_topology_fails_the_stop_of_the_fixture()
    {
        using var entered = _run.Enter();
        var starts = 0;
        var fixture = new ShellFixture(_root, Shell("server", "") with
        {
            Program = Crasher.Build("address"),
            Arguments = _ => Interlocked.Increment(ref starts) == 1 ? ["leak", "serve"] : ["serve"],
            Readiness = Condition.LogLine("serving"),
        })
        {
            Options = options => options.Sharing = TopologySharing.Test,
        };
        await fixture.StartAsync();
        foreach (var name in new[] { "first", "second" })
        {
            var test = await _run.BeginAsync(new FakeTest(name), typeof(object), [fixture], []);
            Assert.Empty(await test.EndAsync(TestOutcome.Passed, null));
        }

        var failure = await Assert.ThrowsAsync<TopologyStopException>(fixture.StopAsync);

        Assert.Contains($"at crasher.cpp:{Crasher.GetLineNumber("leak")}", failure.Message, StringComparison.Ordinal);
    }

    private ShellFixture CreateSanitized(SanitizerMode mode) => new(_root, Shell("server", "") with
    {
        Program = Crasher.Build("undefined"),
        Arguments = _ => ["serve"],
        Readiness = Condition.LogLine("serving"),
    })
    {
        AddServices = services => services.Configure<ArmadilloOptions>(configured => configured.Crashes.Sanitizers = mode),
    };

    /// <summary>Runs a test during which an integer overflows in the server.</summary>
    private async Task<IReadOnlyList<Exception>> OverflowAsync(ShellFixture fixture, string name)
    {
        var test = await _run.BeginAsync(new FakeTest(name), typeof(object), [fixture], []);
        var server = fixture.Topology["server"];
        var done = fixture.Topology.WaitAsync(Condition.LogLine("overflown"), server, TimeSpan.FromSeconds(30));
        await server.SignalAsync(new ProcessSignal(10));
        await done;
        return await test.EndAsync(TestOutcome.Passed, null);
    }
}
