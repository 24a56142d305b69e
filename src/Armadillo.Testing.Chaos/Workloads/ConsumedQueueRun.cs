using System.Collections.Concurrent;
using Armadillo.Testing.Chaos.Queues;

namespace Armadillo.Testing.Chaos.Workloads;

/// <summary>The run of <see cref="Workload.QueueConsumer"/>, in which the application under test is the consumer.</summary>
internal sealed class ConsumedQueueRun(
    WorkloadContext context,
    QueueGuarantees guarantees,
    Func<ChaosClient, ChaosMessage, CancellationToken, Task> publish,
    Func<ChaosClient, CancellationToken, Task<IEnumerable<string>>> read)
    : QueueRun(context, [ChaosQueueCommand.Publish], guarantees, publish)
{
    /// <summary>The index of each client's latest read that has succeeded.</summary>
    private readonly ConcurrentDictionary<int, int> _reads = [];

    public override Task<bool> StepAsync(ChaosClient client, CancellationToken cancellationToken) =>
        PublishAsync(client, isMarker: false, cancellationToken);

    protected override bool IsReader(ChaosClient client) => true;

    protected override async Task FetchAsync(FinalPhase phase, FinalReader reader)
    {
        var command = new ChaosQueueCommand(ChaosQueueCommand.Read, Message: null);
        if (await ReadLastAsync(phase, reader, command, InvokeAsync).ConfigureAwait(false) is { } index)
        {
            _reads[reader.Client.Number] = index;
        }

        async Task<object> InvokeAsync(CancellationToken token) =>
            (await read(reader.Client, token).ConfigureAwait(false)).Where(id => !IsFromOtherRun(id)).ToArray();
    }

    protected override List<List<Delivery>> GetViews() =>
        [.. _reads.Values.Order().Select(index => ((string[])History[index].Output).Select(id => new Delivery(id, index)).ToList())];
}
