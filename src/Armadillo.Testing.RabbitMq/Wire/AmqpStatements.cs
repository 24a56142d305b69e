using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>The statements of AMQP methods. Only the broker knows which queues a method reaches, so they name none.</summary>
internal static class AmqpStatements
{
    public static IReadOnlyList<RequestStatement> Write() => [new RequestStatement(StatementOperation.Write)];

    public static IReadOnlyList<RequestStatement> Commit() => [new RequestStatement(StatementOperation.Commit)];

    /// <summary>Stands for a change of queues, exchanges or bindings.</summary>
    public static IReadOnlyList<RequestStatement> Unknown() => [new RequestStatement(StatementOperation.Unknown)];
}
