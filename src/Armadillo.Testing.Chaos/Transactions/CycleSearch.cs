namespace Armadillo.Testing.Chaos.Transactions;

/// <summary>Finds the shortest cycle that begins with one of some edges, by a breadth-first search for the way back from each.</summary>
/// <param name="view">The paths that the way back may take.</param>
/// <param name="startsWithAntiDependency">Whether the way back must begin with an anti-dependency.</param>
/// <param name="cancellationToken">Cancels the search.</param>
internal sealed class CycleSearch(GraphView view, bool startsWithAntiDependency, CancellationToken cancellationToken)
{
    /// <summary>Trying every edge is quadratic at worst. Unlike a time limit, this one gives the same result on every machine.</summary>
    private const long MaxSteps = 10_000_000;

    private readonly int[] _visits = new int[view.StateCount];
    private readonly (int State, int Edge)[] _parents = new (int, int)[view.StateCount];
    private readonly Queue<(int State, int Length)> _queue = [];
    private int _visit;
    private long _steps;

    /// <returns>Null if there is none. After too many steps, it is the shortest so far, or the one through the first edge.</returns>
    public Cycle? Find(List<Edge> firstEdges)
    {
        List<Edge>? shortest = null;

        // Short cycles are the rule, and a search that stops early is cheap.
        foreach (var maxLength in (ReadOnlySpan<int>)[2, 4, 16, int.MaxValue])
        {
            foreach (var first in firstEdges)
            {
                cancellationToken.ThrowIfCancellationRequested();
                if (_steps > MaxSteps)
                {
                    shortest ??= Close(firstEdges[0], int.MaxValue);
                    return shortest is null ? null : new Cycle(shortest, IsShortest: false);
                }

                shortest = Close(first, shortest is null ? maxLength : shortest.Count - 1) ?? shortest;
                if (shortest?.Count == 2)
                {
                    break;
                }
            }

            if (shortest is not null)
            {
                return new Cycle(shortest, IsShortest: true);
            }
        }

        return null;
    }

    private List<Edge>? Close(Edge first, int maxLength)
    {
        var goal = view.GetState(first.From);
        var start = Math.Max(view.Follow(goal, first), view.GetState(first.To));
        _visits[start] = ++_visit;
        _queue.Clear();
        _queue.Enqueue((start, 1));
        while (_queue.TryDequeue(out var entry) && entry.Length < maxLength)
        {
            var node = view.GetNode(entry.State);
            for (int index = view.Graph.GetFirstEdge(node), end = view.Graph.GetFirstEdge(node + 1); index < end; index++)
            {
                _steps++;
                ref readonly var edge = ref view.Graph.Edges[index];
                var next = view.Follow(entry.State, edge);
                if (next < 0 || _visits[next] == _visit || view.Components[next] < view.Components[goal]
                    || (startsWithAntiDependency && entry.Length == 1 && edge.Kind != EdgeKinds.ReadWrite))
                {
                    continue;
                }

                _visits[next] = _visit;
                _parents[next] = (entry.State, index);
                if (next == goal)
                {
                    return Trace(first, start, goal);
                }

                _queue.Enqueue((next, entry.Length + 1));
            }
        }

        return null;
    }

    private List<Edge> Trace(Edge first, int start, int goal)
    {
        List<Edge> edges = [];
        for (var state = goal; state != start; state = _parents[state].State)
        {
            edges.Add(view.Graph.Edges[_parents[state].Edge]);
        }

        edges.Add(first);
        edges.Reverse();
        return edges;
    }
}
