using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Traversals;

/// <summary>
/// Applies <c>uniqueVertices</c> and <c>uniqueEdges</c> to the paths from one start vertex. It searches a path only for a vertex or an
/// edge that some path has had before, so that a long chain takes linear time.
/// </summary>
internal sealed class UniquenessCheck(Uniqueness vertices, Uniqueness edges)
{
    private readonly HashSet<string> _seenVertices = new(StringComparer.Ordinal);
    private readonly HashSet<AqlObject?> _seenEdges = [];

    /// <summary>How many steps of paths it has looked at.</summary>
    public long Comparisons { get; private set; }

    public bool Allows(GraphPath path)
    {
        if (vertices != Uniqueness.None)
        {
            // A path without a repeated vertex has no repeated edge either.
            return !_seenVertices.Contains(path.Vertex) || (vertices == Uniqueness.Path && !Repeats(path));
        }

        return edges == Uniqueness.None || !_seenEdges.Contains(path.Edge) || !Repeats(path);
    }

    public void Add(GraphPath path)
    {
        if (vertices != Uniqueness.None)
        {
            _seenVertices.Add(path.Vertex);
        }
        else
        {
            _seenEdges.Add(path.Edge);
        }
    }

    private bool Repeats(GraphPath path)
    {
        for (var step = path.Previous; step is not null; step = step.Previous)
        {
            Comparisons++;
            if (vertices == Uniqueness.None ? step.Edge == path.Edge : step.Vertex == path.Vertex)
            {
                return true;
            }
        }

        return false;
    }
}
