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

    public static IReadOnlyList<RequestStatement> Settle(string queue) =>
        [new RequestStatement(StatementOperation.Write) { Roles = StatementRoles.Acknowledgement, Subjects = [queue] }];

    public static IReadOnlyList<RequestStatement> Commit() => [new RequestStatement(StatementOperation.Commit) { Shape = "commit" }];

    public static IReadOnlyList<RequestStatement> Rollback() => [new RequestStatement(StatementOperation.Rollback)];

    /// <summary>Stands for a <c>basic.get</c> that leaves its message in the queue until it is acknowledged.</summary>
    public static IReadOnlyList<RequestStatement> Get(string queue) =>
        [new RequestStatement(StatementOperation.Read) { Keys = [new TableAccess(TableAccessKind.Read, queue)] }];

    /// <summary>Stands for a change of queues, exchanges or bindings.</summary>
    public static IReadOnlyList<RequestStatement> Unknown(StatementRoles roles) =>
        [new RequestStatement(StatementOperation.Unknown) { Roles = roles }];
}
