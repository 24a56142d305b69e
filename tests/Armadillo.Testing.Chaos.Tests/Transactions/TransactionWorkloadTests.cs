using Armadillo.Testing.Chaos.Tests.Runs;
using static Armadillo.Testing.Chaos.Tests.Runs.Nodes;

namespace Armadillo.Testing.Chaos.Tests.Transactions;

public sealed class TransactionWorkloadTests(Nodes nodes) : IClassFixture<Nodes>, IDisposable
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Dictionary<string, List<int>> _lists = [];
    private bool _losesFirstAppend;

    public void Dispose() => _turn.Dispose();

    [Fact]
    public async Task Transactions_that_take_turns_pass_and_their_saved_history_can_be_checked_again()
    {
        var workload = Workload.Transactions(IsolationGuarantee.StrictSerializable, ExecuteAsync);
        var report = await Chaos.On(nodes.Topology).Run(workload).CheckAsync(TimeSpan.FromMilliseconds(100), Quick);

        var saved = new History<ListAppendStep[], ListAppendStep[]>();
        await using var file = File.OpenRead(report.SaveHistory(Path.Combine(nodes.Topology.Workspace.Directory, "saved")).HistoryPath!);
        saved.AddJsonLines(file);

        Assert.StartsWith("No violation of strict serializability was found in", report.Summary, StringComparison.Ordinal);
        Assert.Equal(report.Summary, ListAppendChecker.Check(saved, IsolationGuarantee.StrictSerializable).Summary);
    }

    [Fact]
    public async Task A_lost_append_fails_the_run_at_every_level()
    {
        _losesFirstAppend = true;

        var report = await FailAsync(Chaos.On(nodes.Topology).Run(Workload.Transactions(IsolationGuarantee.ReadUncommitted, ExecuteAsync)));

        Assert.StartsWith("The lists have lost 1 acknowledged append.", report.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_operation_that_skips_its_steps_shows_nothing()
    {
        var workload = Workload.Transactions(IsolationGuarantee.Serializable, (_, _, _) => Task.CompletedTask);

        var report = await FailAsync(
            Chaos.On(nodes.Topology).Run(workload), Quick with { RecoveryTimeout = TimeSpan.FromMilliseconds(200) });

        Assert.Equal((ChaosVerdict.Inconclusive, 0), (report.Verdict, report.SucceededCount));
    }

    private async Task ExecuteAsync(ChaosClient client, ListAppendTransaction transaction, CancellationToken token)
    {
        await _turn.WaitAsync(token);
        await transaction.RunAsync(AppendAsync, key => Task.FromResult<IEnumerable<int>?>(_lists.GetValueOrDefault(key)));
        _turn.Release();
    }

    private Task AppendAsync(string key, int value)
    {
        if (!_losesFirstAppend)
        {
            _lists[key] = [.. _lists.GetValueOrDefault(key, []), value];
        }

        _losesFirstAppend = false;
        return Task.CompletedTask;
    }
}
