namespace Armadillo.Testing.Tests.Topologies;

public sealed class ValueWaitsTests : IAsyncLifetime
{
    private static readonly TimeSpan _short = TimeSpan.FromMilliseconds(300);

    private readonly TestServiceContainer _container = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _container.DisposeAsync().AsTask();

    [Fact]
    public async Task A_wait_returns_the_first_value_that_fits_and_outlasts_exceptions()
    {
        await using var topology = await StartAsync();
        var calls = 0;

        var value = await topology.WaitForAsync(
            "the count is 3", _ => ++calls == 1 ? throw new IOException("not yet") : Task.FromResult(calls), count => count >= 3);

        Assert.Equal(3, value);
    }

    [Fact]
    public async Task Without_a_predicate_null_and_false_mean_not_yet()
    {
        await using var topology = await StartAsync();
        var values = new Queue<object?>([null, false, 0]);

        Assert.Equal(0, await topology.WaitForAsync("there is a value", _ => Task.FromResult(values.Dequeue())));
    }

    [Fact]
    public async Task A_timeout_shows_the_last_value_or_exception()
    {
        await using var topology = await StartAsync();
        List<int> orders = [1, 2];

        var value = await GetTimeoutAsync(
            timeout => topology.WaitForAsync("three orders", _ => Task.FromResult(orders), list => list.Count == 3, timeout), "[1, 2]");
        var exception = await GetTimeoutAsync(
            timeout => topology.WaitForAsync<int>("a count", _ => throw new IOException("no such table"), timeout: timeout), "table");

        Assert.Contains("three orders: the value was [1, 2]", value, StringComparison.Ordinal);
        Assert.Contains("a count: no such table", exception, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_crash_ends_the_waits()
    {
        await using var topology = await StartAsync();
        Electorate.Demote(topology["node-1"]);
        var value = topology.WaitForAsync("never", _ => new TaskCompletionSource<int>().Task, timeout: TimeSpan.FromHours(1));
        var leader = topology.WaitForLeaderAsync(timeout: TimeSpan.FromHours(1));

        await topology["node-2"].SignalAsync(ProcessSignal.Kill);

        await Assert.ThrowsAsync<InstanceCrashedException>(() => value);
        await Assert.ThrowsAsync<InstanceCrashedException>(() => leader);
    }

    [Fact]
    public async Task Two_leaders_are_no_leader_until_one_steps_down()
    {
        await using var topology = await StartAsync();
        Electorate.Promote(topology["node-3"]);

        var timeout = await Assert.ThrowsAsync<WaitTimeoutException>(() => topology.WaitForLeaderAsync(timeout: _short));
        var leader = topology.WaitForLeaderAsync();
        Electorate.Demote(topology["node-1"]);

        Assert.Same(topology["node-3"], await leader);
        Assert.Contains("node-1 and node-3 claim to lead", timeout.Message, StringComparison.Ordinal);
        Assert.Contains("[ ] node-2: the file leads exists and is not empty: no such file", timeout.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_leader_that_never_steps_down_can_be_left_out()
    {
        await using var topology = await StartAsync();
        Electorate.Promote(topology["node-3"]);

        Assert.Same(topology["node-3"], await topology.WaitForNewLeaderAsync(topology["node-1"]));
        Assert.Same(topology["node-1"], await topology.WaitForLeaderAsync(topology.Instances.Take(2)));
    }

    [Fact]
    [Slow]
    public async Task Killed_and_suspended_members_are_not_asked()
    {
        await using var topology = await StartAsync();
        Electorate.Promote(topology["node-2"]);
        await topology["node-1"].KillAsync();
        await topology["node-2"].SuspendAsync();

        var timeout = await Assert.ThrowsAsync<WaitTimeoutException>(() => topology.WaitForLeaderAsync(timeout: _short));
        Electorate.Promote(topology["node-3"]);

        Assert.Same(topology["node-3"], await topology.WaitForLeaderAsync());
        Assert.Contains("node-1: not asked, because it is stopped", timeout.Message, StringComparison.Ordinal);
        Assert.Contains("node-2: not asked, because it is suspended", timeout.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_running_member_that_does_not_respond_may_be_a_second_leader()
    {
        var hangs = Condition.When("it leads", static (context, _) => context.Target.Name == "node-3"
            ? new(new TaskCompletionSource<(bool, string)>().Task)
            : new((context.Target.Name == "node-1", "")));
        await using var topology = await _container.Starter.StartAsync(Electorate.Create() with { Leader = hangs });

        var timeout = await Assert.ThrowsAsync<WaitTimeoutException>(() => topology.WaitForLeaderAsync(timeout: _short));

        Assert.Matches("no response from .*node-3", timeout.Message);
    }

    [Fact]
    public async Task Of_several_roles_with_leaders_one_must_be_chosen()
    {
        await using var topology = await _container.Starter.StartAsync(new SystemSpec(Electorate.Create("a"), Electorate.Create("b")));

        var problem = await Assert.ThrowsAsync<InvalidOperationException>(() => topology.WaitForLeaderAsync());

        Assert.Contains("Each of these roles has a leader of its own: a, b.", problem.Message, StringComparison.Ordinal);
        Assert.Same(topology["b-1"], await topology.WaitForLeaderAsync(topology.GetInstancesByRole("b")));
    }

    [Fact]
    public async Task A_wait_for_a_leader_needs_candidates_with_a_leader_condition()
    {
        await using var plain = await _container.Starter.StartAsync(Electorate.Create() with { Leader = null });
        await using var single = await _container.Starter.StartAsync(Electorate.Create() with { Count = 1 });

        await Assert.ThrowsAsync<InvalidOperationException>(() => plain.WaitForLeaderAsync());
        await Assert.ThrowsAsync<ArgumentException>("among", () => plain.WaitForLeaderAsync(plain.Instances));
        await Assert.ThrowsAsync<ArgumentException>("among", () => plain.WaitForLeaderAsync(single.Instances));
        await Assert.ThrowsAsync<ArgumentException>("among", () => single.WaitForLeaderAsync([]));
        await Assert.ThrowsAsync<ArgumentException>("previous", () => single.WaitForNewLeaderAsync(single.Instances[0]));
    }

    [Fact]
    [Needs("python3")]
    public async Task A_missing_text_in_a_body_shows_the_closest_line()
    {
        await using var topology = await _container.Starter.StartAsync(
            new ServerSpec("python3", "-m", "http.server", "{port}", "--bind", "127.0.0.1")
            {
                Files = new Dictionary<string, string> { ["metrics"] = "up 1\n# HELP is_leader Whether it leads.\nis_leader 0\n" },
                Readiness = Condition.Http("/metrics", new() { BodyContains = "up 1" }),
                Leader = Condition.Http("/metrics", new() { BodyContains = "is_leader 1" }),
            });

        var message = await GetTimeoutAsync(timeout => topology.WaitForLeaderAsync(timeout: timeout), "status 200");

        Assert.Contains("with \"is_leader 1\" in the body: status 200, body is_leader 0", message, StringComparison.Ordinal);
    }

    /// <summary>On a busy machine a short wait may end before its first check does; then it is repeated with more time.</summary>
    private static async Task<string> GetTimeoutAsync(Func<TimeSpan, Task> waitAsync, string signOfResponse)
    {
        var message = (await Assert.ThrowsAsync<WaitTimeoutException>(() => waitAsync(_short))).Message;
        return message.Contains(signOfResponse, StringComparison.Ordinal)
            ? message
            : (await Assert.ThrowsAsync<WaitTimeoutException>(() => waitAsync(TimeSpan.FromSeconds(15)))).Message;
    }

    private Task<Topology> StartAsync() => _container.Starter.StartAsync(Electorate.Create());
}
