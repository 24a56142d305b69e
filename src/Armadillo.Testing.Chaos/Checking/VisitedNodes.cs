using System.Runtime.InteropServices;

namespace Armadillo.Testing.Chaos.Checking;

/// <summary>
/// The nodes that a search has reached. Each has a <em>mask</em> with the slots of its window that are linearized, and a set of the unknown
/// operations that it has <em>spent</em>. A node is not added when an equal one has spent a subset, because that one can do all it can.
/// </summary>
/// <param name="maskLength">The number of words in a mask.</param>
/// <param name="spentLength">The number of words in a set of spent operations.</param>
/// <param name="budget">Is charged for each node.</param>
internal sealed class VisitedNodes(int maskLength, int spentLength, SearchBudget budget)
{
    /// <summary>With its bucket, and its entries in the stack and the queue of the search.</summary>
    private const int BytesPerNode = 60;

    private readonly List<SearchNode> _nodes = [];
    private readonly List<int> _nextInBucket = [];
    private readonly List<ulong> _masks = [];

    /// <summary>Begins with the empty set. Most nodes share the set of their parent.</summary>
    private readonly List<ulong> _spent = [.. new ulong[spentLength]];

    /// <summary>The number of the first node in each bucket, plus one.</summary>
    private int[] _buckets = new int[64];

    public SearchNode this[int number] => _nodes[number];

    public ReadOnlySpan<ulong> GetMask(int number) => CollectionsMarshal.AsSpan(_masks).Slice(number * maskLength, maskLength);

    public ReadOnlySpan<ulong> GetSpent(int offset) => CollectionsMarshal.AsSpan(_spent).Slice(offset, spentLength);

    /// <param name="node">The node, with the spent operations of its parent.</param>
    /// <param name="mask">Its mask.</param>
    /// <param name="spent">What it has spent, if that is more than its parent has; otherwise empty.</param>
    /// <returns>Its number; -1 when it is not needed.</returns>
    public int TryAdd(SearchNode node, ReadOnlySpan<ulong> mask, ReadOnlySpan<ulong> spent)
    {
        var hash = GetHash(node, mask);
        for (var other = _buckets[hash & (_buckets.Length - 1)] - 1; other >= 0; other = _nextInBucket[other])
        {
            // Nodes that differ only in what they have spent share a bucket, which can make this the larger part of the work.
            budget.Steps++;
            var known = _nodes[other];
            if (known.Position == node.Position && known.State == node.State && GetMask(other).SequenceEqual(mask)
                && IsSubset(GetSpent(known.Spent), spent.IsEmpty ? GetSpent(node.Spent) : spent))
            {
                return -1;
            }
        }

        _nodes.Add(spent.IsEmpty ? node : node with { Spent = _spent.Count });
        _spent.AddRange(spent);
        _masks.AddRange(mask);
        _nextInBucket.Add(-1);
        budget.AddGrowing(BytesPerNode + (sizeof(ulong) * (mask.Length + spent.Length)));
        Link(_nodes.Count - 1, hash);
        if (_nodes.Count > _buckets.Length)
        {
            _buckets = new int[_buckets.Length * 2];
            for (var number = 0; number < _nodes.Count; number++)
            {
                Link(number, GetHash(_nodes[number], GetMask(number)));
            }
        }

        return _nodes.Count - 1;
    }

    private static int GetHash(SearchNode node, ReadOnlySpan<ulong> mask)
    {
        var hash = HashCode.Combine(node.Position, node.State);
        foreach (var word in mask)
        {
            hash = HashCode.Combine(hash, (uint)word, (uint)(word >> 32));
        }

        return hash;
    }

    private static bool IsSubset(ReadOnlySpan<ulong> part, ReadOnlySpan<ulong> whole)
    {
        for (var index = 0; index < part.Length; index++)
        {
            if ((part[index] & ~whole[index]) != 0)
            {
                return false;
            }
        }

        return true;
    }

    private void Link(int number, int hash)
    {
        ref var bucket = ref _buckets[hash & (_buckets.Length - 1)];
        (_nextInBucket[number], bucket) = (bucket - 1, number + 1);
    }
}

/// <summary>A valid order of some operations.</summary>
/// <param name="Position">The first position that is not linearized.</param>
/// <param name="State">The state of the model.</param>
/// <param name="Spent">The offset of its set of spent operations.</param>
/// <param name="Parent">The node before it; -1 for the first.</param>
/// <param name="Last">The index of the operation that led to it; -1 for the first.</param>
internal readonly record struct SearchNode(int Position, int State, int Spent, int Parent, int Last);
