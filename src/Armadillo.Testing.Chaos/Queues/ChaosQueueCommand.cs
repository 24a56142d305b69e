namespace Armadillo.Testing.Chaos;

/// <summary>
/// The input of an operation of a queue workload. The output of a delivery is the ID of its message, and that of a read an array of IDs.
/// </summary>
/// <param name="Action">One of <c>publish</c>, <c>receive</c>, <c>deliver</c> and <c>read</c>.</param>
/// <param name="Message">The message that is published; otherwise <see langword="null"/>.</param>
public readonly record struct ChaosQueueCommand(string Action, ChaosMessage? Message)
{
    internal const string Publish = "publish";
    internal const string Receive = "receive";
    internal const string Deliver = "deliver";
    internal const string Read = "read";

    /// <inheritdoc/>
    public override string ToString() => Message is null ? Action : $"{Action} {Message}";
}
