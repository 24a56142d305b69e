namespace Armadillo.Testing.Chaos.Transactions;

/// <summary>The paths through a graph that one kind of cycle may take, with their strongly connected components.</summary>
/// <remarks>
/// A <em>state</em> is a transaction. Where two anti-dependencies in a row are forbidden, each transaction has a second state, which is
/// entered by an anti-dependency and cannot be left by one.
/// </remarks>
internal sealed class GraphView
{
    private readonly EdgeKinds _kinds;
    private readonly int _shift;

    public GraphView(DependencyGraph graph, EdgeKinds kinds, bool separatesAntiDependencies = false)
    {
        Graph = graph;
        _kinds = kinds;
        _shift = separatesAntiDependencies ? 1 : 0;
        Components = FindComponents();
    }

    public DependencyGraph Graph { get; }

    public int StateCount => Graph.NodeCount << _shift;

    /// <summary>The component of each state. No path leads to a component with a higher number.</summary>
    public int[] Components { get; }

    public int GetNode(int state) => state >> _shift;

    /// <summary>Returns the state of a transaction from which every edge may be taken.</summary>
    public int GetState(int node) => node << _shift;

    /// <summary>Returns the state to which an edge leads; -1 if the edge may not be taken.</summary>
    public int Follow(int state, in Edge edge)
    {
        var isSeparated = _shift == 1 && edge.Kind == EdgeKinds.ReadWrite;
        if ((edge.Kind & _kinds) == 0 || (isSeparated && (state & 1) == 1))
        {
            return -1;
        }

        return GetState(edge.To) + (isSeparated ? 1 : 0);
    }

    public bool IsOnCycle(in Edge edge) =>
        Follow(GetState(edge.From), edge) is >= 0 and var next && Components[next] == Components[GetState(edge.From)];

    /// <summary>Tarjan's algorithm, with a stack of its own because paths can be as long as the history.</summary>
    private int[] FindComponents()
    {
        var components = new int[StateCount];
        var discovered = new int[StateCount];
        var lowest = new int[StateCount];
        var open = new Stack<int>();
        var path = new Stack<(int State, int Edge)>();
        var (stateCount, componentCount) = (0, 0);
        for (var root = 0; root < StateCount; root++)
        {
            if (discovered[root] == 0)
            {
                Enter(root);
            }

            while (path.TryPop(out var top))
            {
                if (top.Edge == Graph.GetFirstEdge(GetNode(top.State) + 1))
                {
                    Leave(top.State);
                    continue;
                }

                path.Push((top.State, top.Edge + 1));
                var next = Follow(top.State, Graph.Edges[top.Edge]);
                if (next >= 0 && discovered[next] == 0)
                {
                    Enter(next);
                }
                else if (next >= 0 && components[next] == 0)
                {
                    lowest[top.State] = Math.Min(lowest[top.State], discovered[next]);
                }
            }
        }

        return components;

        void Enter(int state)
        {
            discovered[state] = lowest[state] = ++stateCount;
            open.Push(state);
            path.Push((state, Graph.GetFirstEdge(GetNode(state))));
        }

        void Leave(int state)
        {
            if (path.TryPeek(out var parent))
            {
                lowest[parent.State] = Math.Min(lowest[parent.State], lowest[state]);
            }

            if (lowest[state] == discovered[state])
            {
                componentCount++;
                while (components[state] == 0)
                {
                    components[open.Pop()] = componentCount;
                }
            }
        }
    }
}
