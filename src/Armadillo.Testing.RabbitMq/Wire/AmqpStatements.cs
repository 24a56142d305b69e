using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>The statements of AMQP methods. Only the broker knows which queues a method reaches, so they name no table.</summary>
internal static class AmqpStatements
{
    public static IReadOnlyList<RequestStatement> Write() => [new RequestStatement(StatementOperation.Write)];

    /// <summary>Stands for a publish to an exchange with a routing key.</summary>
    public static IReadOnlyList<RequestStatement> Publish(IEnumerable<string> names) =>
    [
        new RequestStatement(StatementOperation.Write) { Keys = [.. names.Select(name => new TableAccess(TableAccessKind.Insert, name))] },
    ];

    public static IReadOnlyList<RequestStatement> Commit() => [new RequestStatement(StatementOperation.Commit)];

    /// <summary>Stands for a change of queues, exchanges or bindings.</summary>
    public static IReadOnlyList<RequestStatement> Unknown() => [new RequestStatement(StatementOperation.Unknown)];
}
