namespace Armadillo.Testing;

/// <summary>A test left something behind on the servers. It fails for that, even when its body passed.</summary>
public sealed class TestLeftoversException : Exception
{
    internal TestLeftoversException(string topology, IReadOnlyList<string> leftovers, IReadOnlyList<string> notRemoved)
        : base(Compose(topology, leftovers, notRemoved)) => Leftovers = leftovers;

    /// <summary>What was left, for example <c>database orders</c>.</summary>
    public IReadOnlyList<string> Leftovers { get; }

    private static string Compose(string topology, IReadOnlyList<string> leftovers, IReadOnlyList<string> notRemoved) =>
        $"The test left {leftovers.Count} {(leftovers.Count == 1 ? "item" : "items")} behind on topology '{topology}': {string.Join(", ", leftovers)}. "
        + (notRemoved.Count == 0
            ? "They were removed so that other tests do not find them; remove them in the test."
            : $"Not all could be removed: {string.Join("; ", notRemoved)}.");
}
