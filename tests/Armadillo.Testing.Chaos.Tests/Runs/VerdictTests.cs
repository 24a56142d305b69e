using Armadillo.Testing.Events;
using Armadillo.Testing.Tests.Baselines;
using static Armadillo.Testing.Chaos.Tests.Runs.Nodes;

namespace Armadillo.Testing.Chaos.Tests.Runs;

public sealed class VerdictTests(Nodes nodes) : IClassFixture<Nodes>
{
    private readonly Store _store = new();

    private Chaos Killing => Chaos.On(nodes.Topology).With(Nemesis.Kill(Target.Leader));

    [Fact]
    public async Task A_correct_system_passes_and_is_healed()
    {
        var report = await Killing.With(Nemesis.Suspend(Target.Majority), Nemesis.Stop(Target.All))
            .Run(_store.Register).CheckAsync(Once, Quick);

        Assert.Equal((ChaosVerdict.Passed, 0, 0, null), (report.Verdict, report.FailedCount, report.UnknownCount, report.HistoryPath));
        Assert.Equal([true, true, true], report.Faults.Select(fault => fault.TookEffect));
        Assert.Empty(nodes.Topology.Faults.Active);
        Assert.All(nodes.Topology.Instances, instance => Assert.Equal(InstanceState.Running, instance.State));
    }

    [Fact]
    [Slow]
    public async Task The_message_has_the_read_the_write_that_it_missed_the_fault_and_the_seed()
    {
        var (writeCount, staleReads) = (0, 0);
        var workload = Workload.Register(ReadAsync, WriteAsync);
        var chaos = Chaos.On(nodes.Topology).Run(workload, clients: 1)
            .With(Nemesis.Suspend(Target.Leader).Until("a read was stale", _ => Task.FromResult(staleReads > 1)));

        var report = await FailAsync(chaos, Quick with { Seed = 7 });

        Assert.Matches(
            """
            ^The chaos run found a violation. The history is not linearizable: read chaos_\w+ returned null, which .* prove it:
              [\d.]+ s to [\d.]+ s, client 0: write chaos_\w+ = "\d+" -> ok, .*
              [\d.]+ s to [\d.]+ s, client 0: read chaos_\w+ -> null, during fault 1
            1 fault, 1 with an effect:
              fault 1, [\d.]+ s to [\d.]+ s: suspension of node-2 \(the leader\)
            Operations: [\d,]+ succeeded, 0 failed, 0 unknown.
            To replay it, set ARMADILLO_CHAOS_SEED=7. That repeats the faults, not the servers' timing.
            History: .*history.html and history.jsonl$
            """,
            report.ToString());
        var saved = new History<RegisterCommand, RegisterResult>();
        await using var file = File.OpenRead(report.HistoryPath!);
        saved.AddJsonLines(file);
        Assert.Equal(writeCount, saved.Count(operation => operation.Input.Action == RegisterAction.Write));
        Assert.Equal(report.Summary, Linearizability.Check(saved, Model.Register).Summary);

        async Task<string?> ReadAsync(ChaosClient client, string key, CancellationToken token)
        {
            var value = await _store.ReadAsync(client, key, token);
            return value is not null && nodes["node-2"].State == InstanceState.Suspended && ++staleReads > 0 ? null : value;
        }

        Task WriteAsync(ChaosClient client, string key, string value, CancellationToken token)
        {
            writeCount++;
            return _store.WriteAsync(client, key, value, token);
        }
    }

    [Fact]
    public async Task A_write_that_is_lost_after_its_key_was_last_used_is_found_by_the_last_reads()
    {
        var forget = Nemesis.Together(
            Do("waiting", () => { }).Until("a third key is in use", _ => Task.FromResult(_store.Values.Count > 2)),
            Do("forgetting",
                () => _store.Values.TryRemove(_store.Values.Keys.Single(key => key.EndsWith("_1", StringComparison.Ordinal)), out _)));
        var workload = Workload.Register(_store.ReadAsync, _store.WriteAsync);

        var report = await FailAsync(
            Chaos.On(nodes.Topology).With(forget).Run(workload, clients: 1), Quick with { OperationInterval = default });

        Assert.Matches(@"read chaos_\w+_1 -> null, after fault 1$", report.Evidence[^1]);
    }

    [Fact]
    [Slow]
    public async Task A_run_in_which_no_fault_took_effect_is_inconclusive()
    {
        var report = await FailAsync(Chaos.On(nodes.Topology).With(Nemesis.Partition(Target.Leader)).Run(_store.Register));

        Assert.Equal(ChaosVerdict.Inconclusive, report.Verdict);
        Assert.StartsWith("No fault took effect. The partition of node-2 from node-1", report.Summary, StringComparison.Ordinal);
        Assert.EndsWith("partition of node-2 (the leader) (no effect seen)", report.Faults[0].ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_run_in_which_hardly_anything_succeeded_is_inconclusive()
    {
        var (isFailing, failures) = (false, 0);
        var failing = Do("failing", () => isFailing = true).Until("a read has failed", _ => Task.FromResult(failures > 2));
        var workload = Workload.Register(
            (client, key, token) =>
                isFailing && Interlocked.Increment(ref failures) <= 3 ? throw new IOException() : _store.ReadAsync(client, key, token),
            _store.WriteAsync);

        var rare = await FailAsync(Chaos.On(nodes.Topology).With(failing).Run(workload, clients: 1), Quick with { MinSuccessShare = 1 });
        var few = await FailAsync(Killing.Run(_store.Register), Quick with { MinSuccesses = int.MaxValue });

        Assert.Equal((ChaosVerdict.Inconclusive, ChaosVerdict.Inconclusive), (rare.Verdict, few.Verdict));
        Assert.StartsWith("Hardly any read has succeeded since the first fault", rare.Summary, StringComparison.Ordinal);
        Assert.StartsWith("Hardly any operation has succeeded since the first fault", few.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_workload_that_never_works_is_inconclusive_and_no_fault_is_applied()
    {
        var workload = Workload.Register((_, _, _) => throw new IOException("no route"), _store.WriteAsync);

        var report = await FailAsync(Killing.Run(workload), Quick with { RecoveryTimeout = TimeSpan.FromMilliseconds(200) });

        Assert.Equal((ChaosVerdict.Inconclusive, 0), (report.Verdict, report.Faults.Count));
        Assert.Matches("^Even before the first fault, for .* s no read has succeeded", report.Summary);
    }

    [Fact]
    public async Task A_run_at_a_limit_of_the_checker_is_inconclusive()
    {
        var report = await FailAsync(Killing.Run(_store.Register), Quick with { Limits = new() { MaxMemoryBytes = 1 } });

        Assert.Equal(ChaosVerdict.Inconclusive, report.Verdict);
        Assert.StartsWith("The checker reached its limit", report.Summary, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task A_system_whose_writes_do_not_recover_fails_although_it_can_be_read()
    {
        var isBroken = false;
        var workload = Workload.Register(
            _store.ReadAsync,
            (client, key, value, token) =>
                isBroken ? throw new IOException($"read-only for {Password}") : _store.WriteAsync(client, key, value, token));

        var breaking = Do("breaking", () => isBroken = true);
        var report = await FailAsync(
            Chaos.On(nodes.Topology).With(breaking).Run(workload), Quick with { RecoveryTimeout = TimeSpan.FromSeconds(5) });

        Assert.Equal(ChaosVerdict.NoProgress, report.Verdict);
        Assert.Matches(@"^After fault 1, for .* s no write has succeeded \(last error: IOException: read-only for", report.Summary);
        string[] texts =
            [report.ToString(), await File.ReadAllTextAsync(report.HistoryPath!), await File.ReadAllTextAsync(report.PagePath!)];
        Assert.All(texts, text => Assert.Contains("read-only for", text, StringComparison.Ordinal));
        Assert.All(texts, text => Assert.DoesNotContain(Password, text, StringComparison.Ordinal));
    }

    [Fact]
    [Slow]
    public async Task A_crash_ends_the_run_at_once_with_its_seed()
    {
        await using var tests = new TestSeries<Nodes>(() => new Nodes());
        ChaosException? failure = null;

        var (_, problems) = await tests.TryRunAsync(
            async () =>
            {
                using var process = System.Diagnostics.Process.GetProcessById(tests.Fixture["proxy"].ProcessId!.Value);
                var chaos = Chaos.On(tests.Fixture.Topology).With(Do("crashing", process.Kill)).Run(_store.Register);
                var options = Quick with { Seed = 3, FaultDuration = TimeSpan.FromHours(1) };
                failure = await Assert.ThrowsAsync<ChaosException>(() => chaos.CheckAsync(Once, options));
            },
            [tests.Fixture]);

        Assert.Contains(problems, problem => problem is InstanceCrashedException);
        Assert.Equal(ChaosVerdict.Crashed, failure!.Report.Verdict);
        Assert.IsType<InstanceCrashedException>(failure.InnerException);
        Assert.Matches("(?s)^A server crashed in the chaos run.*proxy.*SEED=3", failure.Message);
    }

    [Fact]
    [Slow]
    public async Task A_client_that_never_recovers_fails_the_run_unless_that_is_allowed()
    {
        var (isBroken, successes) = (false, 0);
        var workload = Workload.Set(AddAsync, _store.ReadSetAsync);
        var nemesis = Nemesis.Together(
            Do("waiting", () => { }).Until("client 1 has succeeded", _ => Task.FromResult(successes > 1)),
            Do("breaking", () => isBroken = true));
        var chaos = Chaos.On(nodes.Topology).With(nemesis).Run(workload, clients: 2);

        var report = await FailAsync(chaos, Quick with { RecoveryTimeout = TimeSpan.FromSeconds(5) });

        Assert.Equal(ChaosVerdict.NoProgress, report.Verdict);
        Assert.Contains("no operation of client 1 has succeeded (last error: IOException", report.Summary, StringComparison.Ordinal);
        (isBroken, successes) = (false, 0);
        await chaos.CheckAsync(Once, Quick with { EveryClientMustRecover = false });

        Task AddAsync(ChaosClient client, string set, string value, CancellationToken token)
        {
            Interlocked.Add(ref successes, client.Number);
            return isBroken && client.Number == 1 ? throw new IOException() : _store.AddAsync(client, set, value, token);
        }
    }

    [Theory]
    [InlineData("before the kill")]
    [InlineData("in a fault of the test")]
    [InlineData("in a custom nemesis")]
    public async Task A_cancelled_run_heals_its_fault(string moment)
    {
        using var cancellation = new CancellationTokenSource();
        var faults = nodes.Topology.Faults;
        var nemesis = moment switch
        {
            "before the kill" => Nemesis.Together(Do("cancelling", cancellation.Cancel), Nemesis.Kill(Target.Majority)),
            "in a fault of the test" => Nemesis.Fault("kill", Target.One, (_, server) => CancelAndKillAsync(server)),
            _ => Nemesis.Custom("kill", async (_, _) => await CancelAndKillAsync(nodes["proxy"])),
        };
        var chaos = Chaos.On(nodes.Topology).With(nemesis).Run(_store.Set);
        var eventCount = nodes.Topology.Events.Events.Count;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => chaos.CheckAsync(Once, Quick with { FaultDuration = TimeSpan.FromHours(1) }, cancellation.Token));

        Assert.Contains(nodes.Topology.Events.Events.Skip(eventCount), e => e is FaultChanged { Fault: "kill" });
        Assert.Empty(faults.Active);
        Assert.All(nodes.Topology.Instances, instance => Assert.Equal(InstanceState.Running, instance.State));

        async Task<Fault> CancelAndKillAsync(Instance server)
        {
            await cancellation.CancelAsync();
            return await faults.KillAsync(server, CancellationToken.None);
        }
    }
}
