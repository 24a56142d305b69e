using System.ComponentModel;

namespace Armadillo.Testing.Events;

/// <summary>A link fault has affected its first connection.</summary>
/// <param name="Fault">The kind of fault and its instances.</param>
/// <param name="Connection">The connection, for example <c>a connection from web to db</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LinkFaultTookEffect(string Fault, string Connection) : LifecycleEvent
{
    /// <inheritdoc/>
    public override string Describe() => $"link fault takes effect on {Connection}: {Fault}";
}
