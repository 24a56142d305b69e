using Armadillo.Testing.Adapters;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;
using static Armadillo.Testing.Tests.Shells;

namespace Armadillo.Testing.Tests.Isolation;

/// <summary>Tests that get their own resource in a shared topology.</summary>
public sealed class TestResourceTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("armadillo-resources-").FullName;
    private readonly AssemblyRun _run = new(static _ => { });
    private readonly Rooms _rooms = new();
    private ShellFixture _fixture = null!;
    private IDisposable _entered = null!;

    public async Task InitializeAsync()
    {
        _entered = _run.Enter();
        _fixture = new ShellFixture(_root, Shell("server", "echo up; exec sleep 1000") with { Readiness = Condition.LogLine("^up$") })
        {
            AddServices = services => services.AddSingleton<ITestResourceFactory>(_rooms),
            Options = options => options.AfterCrash = CrashBehavior.FreshTopology,
        };
        await _fixture.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _fixture.StopAsync();
        await _run.DisposeAsync();
        _entered.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Tests_that_use_only_their_own_resource_run_in_parallel()
    {
        var first = await BeginAsync<AsksForRoom>("first");
        var second = await BeginAsync<AsksForRoom>("second");

        Assert.Equal(["room of first", "room of second"], new[] { first, second }.Select(scope => ((Room)scope.Resolve(typeof(Room))).Name));
        Assert.Empty(await first.EndAsync(TestOutcome.Passed, null));
        Assert.Equal(["room of first"], _rooms.Released);
        Assert.Empty(await second.EndAsync(TestOutcome.Passed, null));
    }

    [Theory]
    [InlineData(typeof(AsksForTopology))]
    [InlineData(typeof(AsksForRoomAndTopology))]
    [InlineData(typeof(AsksForRoomAndFaults))]
    [InlineData(typeof(RequiresExclusiveAccess))]
    public async Task A_test_that_can_disturb_servers_gets_exclusive_access(Type testClass)
    {
        var sharing = await BeginAsync<AsksForRoom>("sharing");

        var alone = _run.BeginAsync(new FakeTest("alone"), testClass, [_fixture], []);
        var later = BeginAsync<AsksForRoom>("later");
        Assert.Empty(await sharing.EndAsync(TestOutcome.Passed, null));
        var scope = await alone;
        Assert.False(later.IsCompleted);
        await _fixture.Topology["server"].RestartAsync();
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));

        Assert.Empty(await (await later).EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    public async Task A_test_without_exclusive_access_cannot_kill_a_server()
    {
        var scope = await BeginAsync<AsksForRoom>("careless");

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => _fixture.Topology["server"].KillAsync());

        Assert.StartsWith("Killing server would disturb other tests", refused.Message, StringComparison.Ordinal);
        Assert.Contains("[ExclusiveAccess]", refused.Message, StringComparison.Ordinal);
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    public async Task A_crash_fails_all_tests_that_share_the_topology_and_the_next_gets_a_fresh_one()
    {
        var first = await BeginAsync<AsksForRoom>("first");
        var second = await BeginAsync<AsksForRoom>("second");
        var crashed = _fixture.Topology;
        System.Diagnostics.Process.GetProcessById(crashed["server"].ProcessId!.Value).Kill();
        await Assert.ThrowsAsync<InstanceCrashedException>(() => crashed.CancelOnCrashAsync(token => Task.Delay(Timeout.Infinite, token)));

        Assert.IsType<InstanceCrashedException>(Assert.Single(await first.EndAsync(TestOutcome.Passed, null)));
        var third = BeginAsync<AsksForRoom>("third");
        Assert.IsType<InstanceCrashedException>(Assert.Single(await second.EndAsync(TestOutcome.Passed, null)));
        var scope = await third;

        Assert.NotSame(crashed, _fixture.Topology);
        Assert.Empty(_rooms.Released);
        Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    public async Task A_resource_that_cannot_be_created_fails_the_test_and_blocks_no_other()
    {
        _rooms.Problem = "no room";
        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => BeginAsync<AsksForRoom>("first"));
        _rooms.Problem = null;

        Assert.Equal("no room", failure.Message);
        Assert.Empty(await (await BeginAsync<AsksForTopology>("second")).EndAsync(TestOutcome.Passed, null));
    }

    [Fact]
    public async Task A_resource_that_cannot_be_released_fails_the_test()
    {
        var scope = await BeginAsync<AsksForRoomAndTopology>("first");
        _rooms.Problem = "locked";

        var problem = Assert.IsType<TestCleanupException>(Assert.Single(await scope.EndAsync(TestOutcome.Passed, null)));

        Assert.EndsWith("could not be cleaned up after the test: locked", problem.Message, StringComparison.Ordinal);
    }

    private Task<TestScope> BeginAsync<T>(string name) => _run.BeginAsync(new FakeTest(name), typeof(T), [_fixture], []);

    private sealed record Room(string Name);

    private sealed class Rooms : ITestResourceFactory
    {
        public List<string> Released { get; } = [];

        public string? Problem { get; set; }

        public Type Type => typeof(Room);

        public async Task<object> CreateAsync(ITestRun test, CancellationToken cancellationToken)
        {
            await Task.Yield();
            return Problem is null ? new Room($"room of {test.Test.DisplayName}") : throw new InvalidOperationException(Problem);
        }

        public Task ReleaseAsync(object resource, TestOutcome outcome)
        {
            Released.Add(((Room)resource).Name);
            return Problem is null ? Task.CompletedTask : throw new InvalidOperationException(Problem);
        }
    }

#pragma warning disable CS9113 // Only the types of the constructor parameters matter.
    private sealed class AsksForRoom(Room room);

    private sealed class AsksForTopology(Topology topology);

    private sealed class AsksForRoomAndTopology(Room room, Topology topology);

    private sealed class AsksForRoomAndFaults(Room room, IFaults faults);

    [ExclusiveAccess]
    private sealed class RequiresExclusiveAccess(Room room);
#pragma warning restore CS9113
}
