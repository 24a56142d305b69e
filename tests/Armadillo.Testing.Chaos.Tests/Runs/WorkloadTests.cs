using System.Collections.Concurrent;
using static Armadillo.Testing.Chaos.Tests.Runs.Nodes;

namespace Armadillo.Testing.Chaos.Tests.Runs;

public sealed class WorkloadTests(Nodes nodes) : IClassFixture<Nodes>
{
    private readonly Store _store = new();

    private enum Counting
    {
        Increment,
        Get,
    }

    [Fact]
    public async Task A_set_that_has_lost_or_invented_values_is_wrong()
    {
        var nemesis = Do("corrupting", () =>
        {
            var set = _store.Elements.Keys.First().Set;
            _store.Elements.TryRemove((set, "1"), out _);
            _store.Elements[(set, "forged")] = true;
        });

        var report = await FailAsync(Chaos.On(nodes.Topology).With(nemesis).Run(_store.Set, clients: 1));

        Assert.Matches(
            """^The set has lost 1 acknowledged value of [\d,]+: \["1"\]. The set has 1 value that nobody added.*: \["forged"\].$""",
            report.Summary);
        Assert.EndsWith("""client 0: add "1" -> ok, before any fault""", report.Evidence[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exception_leaves_the_outcome_unknown_unless_the_test_says_that_it_had_no_effect()
    {
        var workload = Workload.Set(AddAsync, _store.ReadSetAsync);
        var chaos = Chaos.On(nodes.Topology).With(Do("nothing", () => { })).Run(workload, clients: 1);

        var unclassified = await chaos.CheckAsync(Once, Quick);
        var classified = await FailAsync(chaos, Quick with { HadNoEffect = _ => true });

        Assert.Equal((0, 3), (unclassified.FailedCount, unclassified.UnknownCount));
        Assert.Equal((2, 1), (classified.FailedCount, classified.UnknownCount));
        Assert.EndsWith("""whose addition failed: ["1"].""", classified.Summary, StringComparison.Ordinal);

        async Task AddAsync(ChaosClient client, string set, string value, CancellationToken token)
        {
            await (value == "2" ? Task.CompletedTask : _store.AddAsync(client, set, value, token));
            await (value switch
            {
                "1" or "2" => Task.FromException(new IOException()),
                "3" => Task.FromException(new IOException("wrapped", new TimeoutException())),
                _ => Task.CompletedTask,
            });
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_failed_assertion_in_an_operation_fails_the_run(bool isAfterTimeout)
    {
        var chaos = Chaos.On(nodes.Topology).With(Do("nothing", () => { })).Run(Workload.Set(AddAsync, _store.ReadSetAsync), clients: 1);
        var options = Quick with { HadNoEffect = _ => true, OperationTimeout = TimeSpan.FromMilliseconds(200) };

        var failure = await Assert.ThrowsAsync<global::Xunit.Sdk.FailException>(() => chaos.CheckAsync(Once, options));

        Assert.Equal("The checksum is wrong.", failure.Message);

        async Task AddAsync(ChaosClient client, string set, string value, CancellationToken token)
        {
            if (value == "2")
            {
                await Task.Delay(isAfterTimeout ? -1 : 0, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                Assert.Fail("The checksum is wrong.");
            }

            await _store.AddAsync(client, set, value, token);
        }
    }

    [Fact]
    public async Task An_operation_that_blocks_and_ignores_its_token_is_given_up()
    {
        using var release = new ManualResetEventSlim();
        var workload = Workload.Set(AddAsync, _store.ReadSetAsync);
        var chaos = Chaos.On(nodes.Topology).With(Do("releasing", release.Set)).Run(workload, clients: 1);

        var report = await chaos.CheckAsync(Once, Quick with { OperationTimeout = TimeSpan.FromMilliseconds(200) });

        Assert.Contains("Most common error: timeout", report.ToString(), StringComparison.Ordinal);

        Task AddAsync(ChaosClient client, string set, string value, CancellationToken token)
        {
            release.Wait(value == "1" ? Timeout.Infinite : 0, CancellationToken.None);
            return _store.AddAsync(client, set, value, token);
        }
    }

    [Fact]
    public async Task A_last_read_that_lags_is_repeated_instead_of_raising_an_alarm()
    {
        var readCount = 0;
        var seen = new Queue<string[]>([[], []]);
        var workload = Workload.Set(_store.AddAsync, async (client, set, token) =>
        {
            readCount++;
            seen.Enqueue([.. await _store.ReadSetAsync(client, set, token)]);
            return seen.Dequeue();
        });

        await Chaos.On(nodes.Topology).With(Do("nothing", () => { })).Run(workload, clients: 1).CheckAsync(Once, Quick);

        Assert.Equal(2 + 3, readCount);
    }

    [Fact]
    public async Task A_value_that_arrives_after_later_ones_is_not_lost()
    {
        var readCount = 0;
        var workload = Workload.Set(
            _store.AddAsync,
            async (client, set, token) =>
                (await _store.ReadSetAsync(client, set, token)).Except(Interlocked.Increment(ref readCount) < 3 ? ["1"] : []));
        var options = Quick with { SettleTimeout = TimeSpan.FromMinutes(5) };

        await Chaos.On(nodes.Topology).With(Do("nothing", () => { })).Run(workload).CheckAsync(Once, options);

        Assert.Equal(6 + 24, readCount);
    }

    [Fact]
    public async Task A_kind_of_operation_that_never_returns_keeps_the_run_from_passing()
    {
        var model = Model.Create(0, (int state, string _) => (state, state));
        var readCount = 0;
        var workload = Workload.Linearizable(model, client => client.Number == 0 ? "write" : "read", InvokeAsync, kind: input => input);
        var nemesis = Do("nothing", () => { }).Until("a read has begun", _ => Task.FromResult(readCount > 0));
        var options = Quick with { RecoveryTimeout = TimeSpan.FromSeconds(2) };

        var report = await FailAsync(Chaos.On(nodes.Topology).With(nemesis).Run(workload, clients: 2), options);

        Assert.Contains("no read has succeeded", report.Summary, StringComparison.Ordinal);
        Assert.Throws<ArgumentException>("kind", () => Workload.Linearizable(model, _ => "write", InvokeAsync));

        async Task<int> InvokeAsync(ChaosClient client, string input, CancellationToken token)
        {
            Interlocked.Add(ref readCount, client.Number);
            await Task.Delay(input == "read" ? Timeout.Infinite : 0, token);
            return 0;
        }
    }

    [Fact]
    public async Task An_invariant_is_checked_for_every_read()
    {
        var (total, brokenReads) = (100, 0);
        var workload = Workload.Invariant<int[]>(
            "the total is 100",
            change: (_, _) => Task.CompletedTask,
            read: (_, _) => Task.FromResult<int[]>(total == 100 ? [60, 40] : [60, 40 - Math.Sign(++brokenReads)]),
            holds: balances => balances.Sum() == 100);
        var chaos = Chaos.On(nodes.Topology).Run(workload, clients: 1);
        var leak = Do("leaking", () => total = 99).Until("it was read", _ => Task.FromResult(brokenReads > 0));

        var correct = await chaos.With(Do("nothing", () => { })).CheckAsync(Once, Quick);
        var broken = await FailAsync(chaos.With(Nemesis.Together(leak, Do("repairing", () => total = 100))));

        Assert.StartsWith("The invariant \"the total is 100\" holds in", correct.Summary, StringComparison.Ordinal);
        Assert.Matches(@"^The invariant .* is broken in \d+ reads?, but not in the last one. The last correct read", broken.Summary);
        Assert.Matches(@"read -> \[60, 40\], .*\n.*read -> \[60, 39\], during fault 1$", string.Join('\n', broken.Evidence));
    }

    [Fact]
    public async Task A_model_of_the_test_finds_a_counter_that_forgets()
    {
        var counter = 0;
        var model = Model.Create(0, (int count, Counting input) => input == Counting.Get ? (count, count) : (count + 1, count + 1));
        var workload = Workload.Linearizable(
            model,
            next: client => (Counting)client.Random.Next(2),
            invoke: (_, input, _) => Task.FromResult(Interlocked.Add(ref counter, input == Counting.Get ? 0 : 1)));
        var chaos = Chaos.On(nodes.Topology).Run(workload, clients: 3);
        var options = Quick with { Arrange = _ => Task.FromResult(counter = 0) };

        await chaos.With(Do("nothing", () => { })).CheckAsync(Once, options);
        var report = await FailAsync(chaos.With(Do("forgetting", () => Interlocked.Exchange(ref counter, -1_000_000))), options);

        Assert.Matches(@"^The history is not linearizable: (Get|Increment) returned -\d+,", report.Summary);
    }

    [Fact]
    public async Task An_exception_outside_of_an_operation_fails_the_run_as_it_is()
    {
        var model = Model.Create(0, (int state, int input) => (state, input));
        var workload = Workload.Linearizable(model, _ => throw new FormatException(), (_, input, _) => Task.FromResult(input), _ => "any");

        await Assert.ThrowsAsync<FormatException>(
            () => Chaos.On(nodes.Topology).With(Nemesis.Kill(Target.One)).Run(workload).CheckAsync(Once, Quick));
    }

    [Fact]
    public async Task Each_client_keeps_its_server_and_each_run_has_new_keys()
    {
        var reads = new ConcurrentDictionary<(int Client, string Server, string Run), bool>();
        var workload = Workload.Register(ReadAsync, _store.WriteAsync);
        var nemesis = Do("nothing", () => { }).Until("all have read", _ => Task.FromResult(reads.Count % 4 == 0));
        var chaos = Chaos.On(nodes.Topology).With(nemesis).Run(workload, clients: 4);

        await chaos.CheckAsync(Once, Quick with { Seed = 1 });
        await chaos.CheckAsync(Once, Quick with { Seed = 1 });

        Assert.Equal([(0, "a"), (1, "b"), (2, "c"), (3, "a")], reads.Keys.Select(read => (read.Client, read.Server)).Distinct().Order());
        Assert.Equal(2, reads.Keys.DistinctBy(read => read.Run).Count());

        Task<string?> ReadAsync(ChaosClient client, string key, CancellationToken token)
        {
            reads[(client.Number, client.Pick(["a", "b", "c"]), client.RunId)] = true;
            return _store.ReadAsync(client, key, token);
        }
    }
}
