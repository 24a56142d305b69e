using Armadillo.Testing.Chaos.Workloads;

namespace Armadillo.Testing.Chaos;

/// <summary>
/// One of the concurrent clients of a chaos run. A client performs one operation at a time, unless an operation ignores its cancellation.
/// </summary>
public sealed class ChaosClient
{
    internal ChaosClient(int number, int seed, string runId) => (Number, Random, RunId) = (number, new Random(seed), runId);

    /// <summary>The client's number, from 0.</summary>
    public int Number { get; }

    /// <summary>The client's random numbers, which follow from the seed of the run.</summary>
    public Random Random { get; }

    /// <summary>
    /// A name that no other run has, for keys and collections that must be empty at first; for example <c>chaos_3fa2b1c9</c>.
    /// </summary>
    public string RunId { get; }

    /// <summary>
    /// The server that the client uses, for reports and the history page. <see cref="Pick"/> sets it unless your code already has.
    /// </summary>
    public string? Server { get; set; }

    /// <summary>
    /// Returns this client's item, which is the same each time. Use it to spread the clients over servers or connections.
    /// </summary>
    /// <typeparam name="T">The type of the items.</typeparam>
    /// <param name="items">At least one.</param>
    public T Pick<T>(IReadOnlyList<T> items)
    {
        ArgumentNullException.ThrowIfNull(items);
        ArgumentOutOfRangeException.ThrowIfZero(items.Count, nameof(items));
        var index = Number % items.Count;
        Server ??= ServerNames.Get(items, index);
        return items[index];
    }
}
