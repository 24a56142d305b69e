using static Armadillo.Testing.Chaos.Tests.Runs.Nodes;

namespace Armadillo.Testing.Chaos.Tests.Runs;

public sealed class LastReadTests(Nodes nodes) : IClassFixture<Nodes>
{
    private static readonly string[] _servers = ["a", "b", "c"];

    private readonly Store _store = new();

    private Chaos Calm => Chaos.On(nodes.Topology);

    [Theory]
    [InlineData("a", 0)]
    [InlineData("c", 2)]
    public async Task One_server_that_has_lost_a_value_fails_the_run(string damaged, int number)
    {
        var workload = Workload.Set(_store.AddAsync, (client, set, _) => ReadAsync(client.Pick(_servers), damaged, set));

        var report = await FailAsync(Calm.Run(workload, clients: 3));

        Assert.Matches($@"^The set has lost 1 .* Values are missing for client {number} \({damaged}\), but not for client", report.Summary);
        Assert.Matches($@"(?s)add ""1"" -> ok.*client {number}: read -> [^\n]*$", string.Join('\n', report.Evidence));
    }

    [Fact]
    public async Task A_server_that_no_client_uses_is_read_if_the_workload_names_it()
    {
        var damaged = Workload.Set(_store.AddAsync, _servers, (server, set, _) => ReadAsync(server, "c", set));
        var intact = Workload.Set(_store.AddAsync, _servers, (server, set, _) => ReadAsync(server, "none", set));

        var failed = await FailAsync(Calm.Run(damaged, clients: 1));
        var passed = await Calm.Run(intact, clients: 1).CheckAsync(Once, Quick);

        Assert.EndsWith("Values are missing for c, but not for a, b.", failed.Summary, StringComparison.Ordinal);
        Assert.Contains("The last reads covered 3 of 3 servers.", passed.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Servers_must_also_agree_on_a_value_that_was_not_acknowledged()
    {
        var workload = Workload.Set(AddAsync, _servers, (server, set, _) => ReadAsync(server, "b", set));

        var report = await FailAsync(Calm.Run(workload, clients: 1));

        Assert.Equal(
            """The last reads disagree about 1 unacknowledged value: ["1"]. Values are missing for b, but not for a, c.""", report.Summary);

        async Task AddAsync(ChaosClient client, string set, string value, CancellationToken token)
        {
            await _store.AddAsync(client, set, value, token);
            await (value == "1" ? Task.FromException(new IOException()) : Task.CompletedTask);
        }
    }

    [Fact]
    public async Task A_complete_read_does_not_make_up_for_the_damaged_server_behind_the_same_address()
    {
        var turn = 0;
        var workload = Workload.Set(_store.AddAsync, (_, set, _) => ReadAsync(_servers[turn++ % 3], "c", set));

        var report = await FailAsync(Calm.Run(workload, clients: 1), Quick with { SettleTimeout = TimeSpan.FromMilliseconds(500) });

        Assert.StartsWith("The set has lost 1 acknowledged value", report.Summary, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_reader_that_stays_behind_fails_the_run_or_is_named_if_that_is_allowed()
    {
        var workload = Workload.Set(
            _store.AddAsync, async (client, set, token) => client.Number == 1 ? [] : await _store.ReadSetAsync(client, set, token));
        var chaos = Calm.Run(workload, clients: 2);

        var failed = await FailAsync(chaos, Quick with { RecoveryTimeout = TimeSpan.FromSeconds(5) });
        var passed = await chaos.CheckAsync(Once, Quick with { EveryClientMustRecover = false });

        Assert.Equal(ChaosVerdict.NoProgress, failed.Verdict);
        Assert.Contains("a newly added value has not succeeded with client 1", failed.Summary, StringComparison.Ordinal);
        Assert.Contains("The last reads covered 1 of 2 clients, but not client 1.", passed.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_client_reads_every_key_of_a_register_at_the_end()
    {
        var report = await Calm.Run(_store.Register, clients: 3).CheckAsync(Once, Quick);

        var history = report.GetHistory<RegisterCommand, RegisterResult>();
        var lastWrite = history.Where(operation => operation.Input.Action != RegisterAction.Read).Max(operation => operation.End);
        var lastReads = history.Where(operation => operation.Start >= lastWrite).DistinctBy(read => (read.Client, read.Input.Key));
        Assert.Equal(3 * history.DistinctBy(operation => operation.Input.Key).Count(), lastReads.Count());
    }

    [Fact]
    [Slow]
    public async Task A_slow_last_read_gets_more_time_and_one_that_is_too_slow_names_the_options()
    {
        var options = Quick with { OperationTimeout = TimeSpan.FromMilliseconds(200) };

        await Calm.Run(CreateWorkload(TimeSpan.FromMilliseconds(300))).CheckAsync(Once, options);
        var report = await FailAsync(
            Calm.Run(CreateWorkload(Timeout.InfiniteTimeSpan)), options with { RecoveryTimeout = TimeSpan.FromSeconds(5) });

        Assert.Equal(ChaosVerdict.Inconclusive, report.Verdict);
        Assert.Matches("^The last read of client 0, .* took longer than .* OperationTimeout .* RecoveryTimeout", report.Summary);

        Workload CreateWorkload(TimeSpan readTime) => Workload.Set(_store.AddAsync, async (client, set, token) =>
        {
            await Task.Delay(readTime, TimeProvider.System, token);
            return await _store.ReadSetAsync(client, set, token);
        });
    }

    [Fact]
    [Slow]
    public async Task Clients_that_never_succeed_keep_the_run_from_passing_or_are_named_if_that_is_allowed()
    {
        var workload = Workload.Set(
            (client, set, value, token) => client.Number > 0 ? throw new IOException() : _store.AddAsync(client, set, value, token),
            _store.ReadSetAsync);
        var chaos = Calm.Run(workload, clients: 3);

        var failed = await FailAsync(chaos, Quick with { RecoveryTimeout = TimeSpan.FromSeconds(5) });
        var passed = await chaos.CheckAsync(Once, Quick with { EveryClientMustRecover = false });

        Assert.Equal(ChaosVerdict.Inconclusive, failed.Verdict);
        Assert.Contains("no operation of clients 1, 2 has succeeded", failed.Summary, StringComparison.Ordinal);
        Assert.Contains("No operation of clients 1, 2 succeeded before the last reads.", passed.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_driver_that_blocks_while_it_cancels_does_not_hold_up_the_run()
    {
        var (blocked, release) = (new TaskCompletionSource(), new TaskCompletionSource());
        var workload = Workload.Set(AddAsync, _store.ReadSetAsync);
        var nemesis = Do("waiting", () => { }).Until("the callback blocks", _ => Task.FromResult(blocked.Task.IsCompleted));

        var report = await Calm.With(nemesis).Run(workload, clients: 1)
            .CheckAsync(Once, Quick with { OperationTimeout = TimeSpan.FromMilliseconds(200) });
        release.SetResult();

        Assert.Contains("Most common error: timeout", report.ToString(), StringComparison.Ordinal);

        async Task AddAsync(ChaosClient client, string set, string value, CancellationToken token)
        {
            if (value == "1")
            {
                await using var registration = token.Register(Block);
                await release.Task;
            }

            await _store.AddAsync(client, set, value, token);
        }

        void Block()
        {
            blocked.SetResult();
            release.Task.Wait(CancellationToken.None);
        }
    }

    private Task<IEnumerable<string>> ReadAsync(string server, string damaged, string set) => Task.FromResult(
        _store.Elements.Keys.Where(element => element.Set == set).Select(element => element.Value).Except(server == damaged ? ["1"] : []));
}
