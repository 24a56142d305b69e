namespace Armadillo.ArangodEmulator.Queries.Traversals;

internal enum TraversalOrder
{
    DepthFirst,
    BreadthFirst,
    Weighted,
}

/// <summary>The paths that wait to be visited. Depth first, the edge that was found last is followed first, as recorded.</summary>
internal sealed class PathQueue(TraversalOrder order)
{
    private readonly Stack<GraphPath> _stack = new();
    private readonly Queue<GraphPath> _queue = new();
    private readonly PriorityQueue<GraphPath, (double Weight, long Number)> _byWeight = new();
    private long _added;

    public void Add(GraphPath path)
    {
        switch (order)
        {
            case TraversalOrder.DepthFirst:
                _stack.Push(path);
                break;
            case TraversalOrder.BreadthFirst:
                _queue.Enqueue(path);
                break;
            default:
                _byWeight.Enqueue(path, (path.Weight, _added++));
                break;
        }
    }

    /// <summary>Returns null when no path is left.</summary>
    public GraphPath? Take() =>
        _stack.TryPop(out var path) || _queue.TryDequeue(out path) || _byWeight.TryDequeue(out path, out _) ? path : null;
}
