using System.Collections.Concurrent;
using Armadillo.Testing.Chaos.Tests.Runs;
using static Armadillo.Testing.Chaos.QueueGuarantees;
using static Armadillo.Testing.Chaos.Tests.Runs.Nodes;

namespace Armadillo.Testing.Chaos.Tests.Queues;

public sealed class QueueWorkloadTests(Nodes nodes) : IClassFixture<Nodes>
{
    private readonly ConcurrentQueue<string> _queue = [];
    private string _flaw = "";
    private int _publishCount;
    private ChaosMessage? _heldBack;

    private Chaos Busy => Chaos.On(nodes.Topology)
        .With(Do("waiting", () => { }).Until("the flaw has shown", _ => Task.FromResult(_publishCount > 9 && _heldBack is null)));

    public static TheoryData<string, QueueGuarantees, string> Flaws { get; } = new()
    {
        { "none", ExactlyOnce | OrderedByKey, "kept its guarantees .*: 0 lost, 0 delivered again, 0 out of order" },
        { "loses", AtLeastOnce, @"has lost 1 acknowledged message of [\d,]+: \[""chaos_\w+-3""\]" },
        { "loses", AtMostOnce | OrderedByKey, "kept its guarantees .*: 1 lost" },
        { "repeats", ExactlyOnce, @"has delivered 1 message more than once: \[""chaos_\w+-3""\]" },
        { "repeats", AtLeastOnce | OrderedByKey, "kept its guarantees .* 1 delivered again" },
        { "reorders", OrderedByKey, @"has delivered 1 message out of order. For example, ""chaos_\w+-3"" was acknowledged before" },
        { "reorders", ExactlyOnce, "kept its guarantees .* 1 out of order" },
        { "reorders an unknown one", ExactlyOnce | OrderedByKey, "kept its guarantees .* 0 out of order" },
        { "invents", AtLeastOnce, @"has delivered 1 message that nobody had published.*\[""forged""\]" },
        { "delivers a refused one", AtLeastOnce, @"has delivered 1 message .* whose publish failed: \[""chaos_\w+-3""\]" },
        { "has an old one", ExactlyOnce, "kept its guarantees" },
    };

    [Theory]
    [MemberData(nameof(Flaws))]
    public async Task A_flaw_is_a_violation_only_if_it_breaks_a_guarantee(string flaw, QueueGuarantees guarantees, string summary)
    {
        var options = Quick with { HadNoEffect = e => e is UnauthorizedAccessException };
        var received = Workload.Queue(guarantees, PublishAsync, ReceiveAsync);
        var consumed = Workload.QueueConsumer(guarantees, PublishAsync, (_, _) => Task.FromResult<IEnumerable<string>>(_queue));
        foreach (var (workload, clients) in new[] { (received, 2), (consumed, 1) })
        {
            (_flaw, _publishCount) = (flaw, 0);
            _queue.Clear();

            var report = await JudgeAsync(Busy.Run(workload, clients), options);

            Assert.Matches($"^The queue {summary}", report.Summary);
            Assert.Equal(summary.StartsWith("kept", StringComparison.Ordinal), report.Verdict == ChaosVerdict.Passed);
        }
    }

    [Fact]
    public async Task A_delivery_counts_although_its_call_fails_afterwards()
    {
        var hasFailed = false;
        var workload = Workload.Queue(ExactlyOnce, PublishAsync, async (client, deliver, token) =>
        {
            var mustFail = !hasFailed && !_queue.IsEmpty;
            await ReceiveAsync(client, deliver, token);
            hasFailed |= mustFail;
            await (mustFail ? Task.FromException(new IOException()) : Task.CompletedTask);
        });

        var report = await Busy.Run(workload, clients: 2).CheckAsync(Once, Quick);

        Assert.Contains(": 0 lost", report.Summary, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    public async Task Messages_behind_a_consumer_that_has_stopped_are_not_called_lost()
    {
        var workload = Workload.QueueConsumer(AtLeastOnce, PublishAsync, (_, _) => Task.FromResult(_queue.Take(1)));

        var report = await FailAsync(Chaos.On(nodes.Topology).Run(workload), Quick with { RecoveryTimeout = TimeSpan.FromSeconds(5) });

        Assert.Equal(ChaosVerdict.NoProgress, report.Verdict);
        Assert.Contains("the delivery of a newly published message has not succeeded", report.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void A_queue_must_promise_something() =>
        Assert.Throws<ArgumentOutOfRangeException>("guarantees", () => Workload.Queue(default, PublishAsync, ReceiveAsync));

    private Task PublishAsync(ChaosClient client, ChaosMessage message, CancellationToken token)
    {
        var flaw = Interlocked.Increment(ref _publishCount) == 3 ? _flaw : "none";
        string[] ids = flaw switch
        {
            "loses" or "reorders" or "reorders an unknown one" => [],
            "repeats" => [message.Id, message.Id],
            "invents" => [message.Id, "forged"],
            "has an old one" => [message.Id, "chaos_00000000-1"],
            _ => [message.Id],
        };
        Array.ForEach(ids, _queue.Enqueue);
        if (flaw.StartsWith("reorders", StringComparison.Ordinal))
        {
            _heldBack = message;
        }
        else if (_heldBack?.Key == message.Key)
        {
            _queue.Enqueue(_heldBack.Id);
            _heldBack = null;
        }

        return flaw switch
        {
            "reorders an unknown one" => Task.FromException(new IOException()),
            "delivers a refused one" => Task.FromException(new UnauthorizedAccessException()),
            _ => Task.CompletedTask,
        };
    }

    private Task ReceiveAsync(ChaosClient client, Action<string> deliver, CancellationToken token)
    {
        while (_queue.TryDequeue(out var id))
        {
            deliver(id);
        }

        return Task.CompletedTask;
    }
}
