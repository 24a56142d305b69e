namespace Armadillo.Testing.RabbitMq.Wire;

/// <summary>Names the queues and bindings that clients declare, so that the reset can ask who has declared them.</summary>
internal static class DeclaredObjects
{
    public static string Queue(string? virtualHost, string name) => string.Join('\0', "queue", virtualHost, name);

    /// <summary>Names a binding, whose destination has the type <c>queue</c> or <c>exchange</c>.</summary>
    public static string Binding(string? virtualHost, string destinationType, string destination, string source, string routingKey) =>
        string.Join('\0', "binding", virtualHost, destinationType, destination, source, routingKey);
}
