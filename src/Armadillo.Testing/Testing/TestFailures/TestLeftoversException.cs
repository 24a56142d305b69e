namespace Armadillo.Testing.Diagnostics;

/// <summary>
/// The exception that is thrown when a test leaves objects behind on the servers. The test fails even if its body passed.
/// </summary>
public sealed class TestLeftoversException : Exception
{
    internal TestLeftoversException(
        string topology, IReadOnlyList<string> leftovers, IReadOnlyList<string> notRemoved, IEnumerable<string> advice)
        : base(string.Join(' ', advice.Prepend(Compose(topology, leftovers, notRemoved)))) => Leftovers = leftovers;

    /// <summary>The objects that were left behind, for example <c>database orders</c>.</summary>
    public IReadOnlyList<string> Leftovers { get; }

    private static string Compose(string topology, IReadOnlyList<string> leftovers, IReadOnlyList<string> notRemoved) =>
        $"The test left {leftovers.Count} {(leftovers.Count == 1 ? "item" : "items")} behind on topology '{topology}': {string.Join(", ", leftovers)}. "
        + (notRemoved.Count == 0
            ? "They were removed so that other tests do not find them; remove them in the test."
            : $"Not all could be removed: {string.Join("; ", notRemoved)}.");
}
