namespace Armadillo.Testing.Chaos;

/// <summary>A message of a queue workload.</summary>
/// <param name="Id">The ID of the message, which is unique across runs. Send it as the body, or as part of the body.</param>
/// <param name="Key">The key by which the message is ordered, such as a partition or session key. Each key has one publisher.</param>
public sealed record ChaosMessage(string Id, string Key)
{
    /// <inheritdoc/>
    public override string ToString() => $"{Id} with key {Key}";
}
