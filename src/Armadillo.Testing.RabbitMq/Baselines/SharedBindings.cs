using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Baselines;

/// <summary>
/// Notices a queue that collects the bindings of several tests. The reset cannot remove them: nothing proves whether a test or the
/// application has made a binding, and either may make it only once.
/// </summary>
internal static class SharedBindings
{
    /// <summary>Returns a warning for each queue that the last test has bound while it had a binding from an earlier one.</summary>
    /// <param name="before">What the previous reset has kept.</param>
    /// <param name="after">What this reset has kept.</param>
    /// <param name="queuesInUse">Those that still have a consumer, and so belong to an application.</param>
    public static IEnumerable<(Address Queue, string Text)> FindWarnings(
        List<Definition> before, List<Definition> after, IEnumerable<Address> queuesInUse)
    {
        var added = after.Without(before);
        var queuesBySource = after.Where(binding => binding is { Source: not null, Queue: not null })
            .ToLookup(binding => binding.Source!, binding => binding.Queue!);
        var rebound = added.SelectMany(ListFedQueues).Except(queuesInUse).ToHashSet();
        var findings =
            from binding in after.Without(added)
            from queue in ListFedQueues(binding)
            where rebound.Contains(queue)
            select (Queue: queue, Text: Describe(queue, binding));
        return findings.DistinctBy(finding => finding.Queue);

        // MassTransit puts an exchange of the same name in front of each queue, and subscribes by binding that exchange.
        IEnumerable<Address> ListFedQueues(Definition definition) => definition switch
        {
            { Source: { } source, Queue: { } queue } => source == queue ? [] : [queue],
            { Source: not null, Exchange: { } exchange } => queuesBySource[exchange],
            _ => [],
        };
    }

    private static string Describe(Address queue, Definition binding) =>
        $"the queue {queue.Name} got a new binding during a test, and still had one from an earlier test (exchange "
        + $"{binding["source"]}, routing key '{binding["routing_key"]}'), so it receives those messages too. The reset keeps new queues "
        + "and bindings for the application. If your tests declare this queue, give each test its own: "
        + "var queue = (await channel.QueueDeclareAsync()).QueueName;";
}
