using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>Names what a connection does to queues, exchanges and bindings. A queue that ends with it does not count.</summary>
internal sealed class RoutingChanges
{
    private const int MaxQueues = 10_000;

    private readonly HashSet<string> _exclusiveQueues = [];

    /// <summary>Returns a request that passes like the declarations around it, and only tells its effect.</summary>
    public static ProtocolRequest Change(string verb, string target, StatementRoles roles)
    {
        var name = $"{verb} {RequestNames.Generalize(target)}";
        return new ProtocolRequest(RequestKind.Session, name)
        {
            HasResponse = false,
            EffectsWithoutRows = [name],
            ReadStatements = () => AmqpStatements.Unknown(roles),
        };
    }

    public void AddExclusiveQueue(string queue)
    {
        if (_exclusiveQueues.Count < MaxQueues)
        {
            _exclusiveQueues.Add(queue);
        }
    }

    /// <returns>Null for a queue that does not last.</returns>
    public ProtocolRequest? ChangeBinding(string verb, string queue) => Lasts(queue) ? Change(verb, queue, StatementRoles.Binding) : null;

    public ProtocolRequest RemoveMessages(string verb, string queue)
    {
        var name = $"{verb} {RequestNames.Generalize(queue)}";
        return new ProtocolRequest(RequestKind.Write, name)
        {
            MayHaveEffect = true,
            HasResponse = false,
            EffectsWithoutRows = Lasts(queue) ? [name] : [],
            ReadStatements = AmqpStatements.Write,
        };
    }

    /// <summary>Nobody else knows a queue that the broker has named.</summary>
    private bool Lasts(string queue) => !_exclusiveQueues.Contains(queue) && !queue.StartsWith("amq.gen-", StringComparison.Ordinal);
}
