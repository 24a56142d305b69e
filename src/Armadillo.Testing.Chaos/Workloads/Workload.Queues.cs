using Armadillo.Testing.Chaos.Workloads;

namespace Armadillo.Testing.Chaos;

/// <content>The workloads for queues.</content>
public sealed partial class Workload
{
    /// <summary>
    /// Publishes unique messages with some clients and consumes them with the others, also during the faults. At the end it drains the
    /// queue, and looks for lost, duplicated, invented and reordered messages.
    /// </summary>
    /// <remarks>
    /// Competing consumers reorder messages, so use one consumer with <c>OrderedByKey</c> unless the broker assigns each key to one. At the
    /// end, the run publishes one more message. A missing message counts as lost when that one has arrived and no other has followed for
    /// <c>SettleTimeout</c>.
    /// </remarks>
    /// <param name="guarantees">The guarantees of the queue.</param>
    /// <param name="publish">Publishes a message, and returns when the broker has acknowledged it.</param>
    /// <param name="receive">
    /// Takes the messages that are available, which may be none. It passes the ID of each to the action that it gets, at the point where
    /// an application would process the message, and then acknowledges it.
    /// </param>
    /// <param name="consumers">How many of the clients consume; at least 1. Default: half of them.</param>
    public static Workload Queue(
        QueueGuarantees guarantees,
        Func<ChaosClient, ChaosMessage, CancellationToken, Task> publish,
        Func<ChaosClient, Action<string>, CancellationToken, Task> receive,
        int? consumers = null)
    {
        ThrowIfInvalid(guarantees);
        ArgumentNullException.ThrowIfNull(publish);
        ArgumentNullException.ThrowIfNull(receive);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(consumers ?? 1, nameof(consumers));
        return Create(context =>
            new ReceivingQueueRun(context, guarantees, publish, receive, consumers ?? Math.Max(1, context.ClientCount / 2)));
    }

    /// <summary>
    /// Publishes unique messages to a queue that your application consumes. At the end it reads what the application has processed, and
    /// looks for lost, duplicated, invented and reordered messages.
    /// </summary>
    /// <param name="guarantees">The combined guarantees of the queue and the application.</param>
    /// <param name="publish">Publishes a message, and returns when the broker has acknowledged it.</param>
    /// <param name="read">
    /// Returns the IDs of the processed messages in the order of their processing, each as often as it has had an effect. Messages of
    /// other runs are ignored.
    /// </param>
    public static Workload QueueConsumer(
        QueueGuarantees guarantees,
        Func<ChaosClient, ChaosMessage, CancellationToken, Task> publish,
        Func<ChaosClient, CancellationToken, Task<IEnumerable<string>>> read)
    {
        ThrowIfInvalid(guarantees);
        ArgumentNullException.ThrowIfNull(publish);
        ArgumentNullException.ThrowIfNull(read);
        return Create(context => new ConsumedQueueRun(context, guarantees, publish, read));
    }

    private static void ThrowIfInvalid(QueueGuarantees guarantees)
    {
        if (guarantees == default || (guarantees & ~(QueueGuarantees.ExactlyOnce | QueueGuarantees.OrderedByKey)) != 0)
        {
            throw new ArgumentOutOfRangeException(nameof(guarantees), guarantees, "It must state at least one of the defined guarantees.");
        }
    }
}
