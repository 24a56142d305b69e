using System.Collections.Concurrent;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Isolation;

/// <summary>What a test changes on servers that it shares ends with that test.</summary>
public sealed class SharedChangeTests : IAsyncLifetime
{
    private readonly ConcurrentQueue<string> _warnings = [];
    private readonly List<string> _undone = [];
    private readonly AssemblyRun _run;
    private readonly Server _server;

    public SharedChangeTests()
    {
        _run = new AssemblyRun(static _ => { }) { Warn = _warnings.Enqueue };
        using var entered = _run.Enter();
        _server = new Server();
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        await _run.DisposeAsync();
    }

    [Fact]
    public async Task A_change_ends_with_its_test_unless_a_running_test_has_one_of_the_same_subject()
    {
        var first = await BeginAsync(Undo("debug level", "level"), Undo("maintenance", "maintenance"));
        var second = await BeginAsync(Undo("trace level", "level"));

        Assert.Empty(await first.EndAsync(TestOutcome.Passed, failure: null));
        Assert.Equal(["maintenance"], _undone);
        Assert.Empty(await second.EndAsync(TestOutcome.Passed, failure: null));

        Assert.Equal(["maintenance", "trace level", "debug level"], _undone);
        Assert.Equal(3, _warnings.Count);
        Assert.All(_warnings, warning => Assert.Matches(@"can hit other tests.*\[ExclusiveAccess\]", warning));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_change_that_is_not_undone_fails_no_test_and_is_named(bool hasUndo)
    {
        var first = await BeginAsync(() => _server.Topology.AddChangeOfTest(
            "the promotion", "role", static () => true, hasUndo ? static _ => throw new IOException("refused") : null));
        var changed = first.Leases.All[0].Topology;
        Assert.Empty(await first.EndAsync(TestOutcome.Passed, failure: null));

        var second = await BeginAsync();

        Assert.Same(changed, second.Leases.All[0].Topology);
        Assert.Contains(_warnings, warning => warning.Contains("the promotion stays after test", StringComparison.Ordinal));
        Assert.Empty(await second.EndAsync(TestOutcome.Passed, failure: null));
    }

    private Action Undo(string description, string subject) => () => _server.Topology.AddChangeOfTest(
        description, subject, static () => true, _ => Task.Run(() => _undone.Add(description), CancellationToken.None));

    private async Task<TestScope> BeginAsync(params Action[] changes)
    {
        var scope = await _run.BeginAsync(new FakeTest("test"), typeof(Tuple<Version>), [_server], []);
        scope.Enter();
        Array.ForEach(changes, change => change());
        return scope;
    }

    private sealed class Server() : ServerFixture("sleep", "1000"), ITestResourceFactory
    {
        public Type Type => typeof(Version);

        public Task<object> CreateAsync(ITestRun test, CancellationToken cancellationToken) => Task.FromResult<object>(new Version());

        public Task ReleaseAsync(object resource, TestOutcome outcome) => Task.CompletedTask;

        protected override void ConfigureServices(IServiceCollection services) => services.AddSingleton<ITestResourceFactory>(this);
    }
}
