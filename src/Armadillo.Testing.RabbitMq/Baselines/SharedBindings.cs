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
        var rebound = added.Where(IsBinding).Select(binding => binding.Queue).OfType<Address>().Except(queuesInUse).ToHashSet();
        return after.Without(added).Where(binding => IsBinding(binding) && binding.Queue is { } queue && rebound.Contains(queue))
            .DistinctBy(binding => binding.Queue).Select(binding => (binding.Queue!, Describe(binding)));
    }

    private static bool IsBinding(Definition definition) => definition.Section == "bindings";

    private static string Describe(Definition binding) =>
        $"the queue {binding.Queue!.Name} got a new binding during a test, and still had one from an earlier test (exchange "
        + $"{binding["source"]}, routing key '{binding["routing_key"]}'), so it receives those messages too. The reset keeps new queues "
        + "and bindings for the application. If your tests declare this queue, give each test its own: "
        + "var queue = (await channel.QueueDeclareAsync()).QueueName;";
}
