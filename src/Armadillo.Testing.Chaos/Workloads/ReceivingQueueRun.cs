using Armadillo.Testing.Chaos.Queues;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>The run of <see cref="Workload.Queue"/>, in which some clients are the consumers.</summary>
/// <remarks>Each delivery is an operation of its own, so it counts even if the call that made it times out afterwards.</remarks>
internal sealed class ReceivingQueueRun(
    WorkloadContext context,
    QueueGuarantees guarantees,
    Func<ChaosClient, ChaosMessage, CancellationToken, Task> publish,
    Func<ChaosClient, Action<string>, CancellationToken, Task> receive,
    int consumerCount)
    : QueueRun(context, [ChaosQueueCommand.Publish, ChaosQueueCommand.Receive], guarantees, publish)
{
    /// <summary>A queue that redelivers forever must not keep the run from ending.</summary>
    private const int MaxReceivesInARow = 1000;

    private static readonly ChaosQueueCommand _receive = new(ChaosQueueCommand.Receive, Message: null);

    private readonly Lock _lock = new();
    private readonly List<Delivery> _deliveries = [];
    private readonly int[] _deliveryCounts = new int[context.ClientCount];
    private bool _hasStopped;

    public override async Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken)
    {
        var mustAlsoPublish = consumerCount >= Context.ClientCount;
        if (!IsReader(client) || (mustAlsoPublish && client.Random.Next(2) == 0))
        {
            return await PublishAsync(client, isMarker: false, cancellationToken).ConfigureAwait(false);
        }

        return await CallAsync(client, _receive, token => ReceiveAsync(client, token), cancellationToken).ConfigureAwait(false) is not null;
    }

    protected override bool IsReader(ChaosClient client) => client.Number < consumerCount;

    protected override async Task FetchAsync(FinalPhase phase, FinalReader reader)
    {
        for (var count = 0; count < MaxReceivesInARow; count++)
        {
            phase.CancellationToken.ThrowIfCancellationRequested();
            var before = Volatile.Read(ref _deliveryCounts[reader.Client.Number]);
            await ReadLastAsync(phase, reader, _receive, token => ReceiveAsync(reader.Client, token)).ConfigureAwait(false);
            if (Volatile.Read(ref _deliveryCounts[reader.Client.Number]) == before)
            {
                return;
            }
        }
    }

    protected override List<List<Delivery>> GetViews()
    {
        lock (_lock)
        {
            return [[.. _deliveries]];
        }
    }

    protected override void StopRecording()
    {
        lock (_lock)
        {
            _hasStopped = true;
        }
    }

    private async Task<object> ReceiveAsync(ChaosClient client, CancellationToken cancellationToken)
    {
        await receive(client, id => Record(client, id), cancellationToken).ConfigureAwait(false);
        return Acknowledgement.Instance;
    }

    private void Record(ChaosClient client, string id)
    {
        lock (_lock)
        {
            _deliveryCounts[client.Number]++;
            if (!_hasStopped && !IsFromOtherRun(id))
            {
                var now = Elapsed;
                var command = new ChaosQueueCommand(ChaosQueueCommand.Deliver, Message: null);
                _deliveries.Add(new(id, History.Add(new(client.Number, command, id, OperationOutcome.Succeeded, now, now))));
            }
        }
    }
}
