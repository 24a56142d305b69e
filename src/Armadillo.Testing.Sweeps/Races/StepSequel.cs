namespace Armadillo.Testing.Sweeps.Races;

/// <summary>What has followed a step of an action in one run. A step has several sequels when the code branches on a response.</summary>
/// <param name="requests">The requests, in the order of their arrival, which does not matter.</param>
/// <param name="returns">Whether the action has returned.</param>
internal sealed class StepSequel(IReadOnlyList<RequestPattern> requests, bool returns)
{
    private readonly Dictionary<RequestPattern, int> _counts = requests.CountBy(pattern => pattern).ToDictionary();

    public int RequestCount => requests.Count;

    public bool Returns => returns;

    /// <summary>Returns whether this sequel contains everything of another.</summary>
    public bool Includes(StepSequel other) =>
        (Returns || !other.Returns) && other._counts.All(count => _counts.GetValueOrDefault(count.Key) >= count.Value);
}
