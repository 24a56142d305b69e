using TransactionOperation =
    Armadillo.Testing.Chaos.Operation<Armadillo.Testing.Chaos.ListAppendStep[], Armadillo.Testing.Chaos.ListAppendStep[]>;

namespace Armadillo.Testing.Chaos.Transactions;

/// <summary>Why one transaction must come before another.</summary>
[Flags]
internal enum EdgeKinds
{
    None = 0,

    /// <summary>The second appended after the first.</summary>
    WriteWrite = 1,

    /// <summary>The second read the append of the first.</summary>
    WriteRead = 2,

    /// <summary>The first missed the append of the second: an anti-dependency.</summary>
    ReadWrite = 4,

    /// <summary>The first ended before the second began.</summary>
    RealTime = 8,

    Dependencies = WriteWrite | WriteRead,
    Data = Dependencies | ReadWrite,
    All = Data | RealTime,
}

/// <summary>A reason why one transaction must come before another.</summary>
/// <param name="From">The index of the first.</param>
/// <param name="To">The index of the second.</param>
/// <param name="Kind">The kind of reason.</param>
/// <param name="List">The list that shows it; null for real time.</param>
/// <param name="Append">The append that was followed, read or missed.</param>
/// <param name="Later">For two appends, the second.</param>
/// <param name="Read">The read that saw or missed the append.</param>
internal readonly record struct Edge(
    int From, int To, EdgeKinds Kind, ListVersions? List, AppendedValue? Append, AppendedValue? Later, ListRead? Read);

/// <summary>Adya's direct serialization graph, as far as the history reveals it.</summary>
internal sealed class DependencyGraph
{
    /// <summary>With the list that collects the edges, which may have twice the capacity.</summary>
    private const int BytesPerEdge = 3 * 48;

    private readonly int[] _starts;

    private DependencyGraph(int count, List<Edge> edges)
    {
        _starts = new int[count + 1];
        foreach (var edge in edges)
        {
            _starts[edge.From + 1]++;
        }

        for (var node = 0; node < count; node++)
        {
            _starts[node + 1] += _starts[node];
        }

        Edges = new Edge[edges.Count];
        int[] next = [.. _starts];
        foreach (var edge in edges)
        {
            Edges[next[edge.From]++] = edge;
        }
    }

    /// <summary>The edges, ordered by the transaction at which they begin.</summary>
    public Edge[] Edges { get; }

    public int NodeCount => _starts.Length - 1;

    /// <summary>Returns null if the graph needs more than the given memory.</summary>
    public static DependencyGraph? Create(TransactionOperation[] history, ReadAnalysis analysis, bool hasRealTime, long maxBytes)
    {
        List<Edge> edges = [];
        var all = analysis.Lists.SelectMany(list => FindEdges(list, analysis.IsCommitted));
        foreach (var edge in hasRealTime ? all.Concat(FindRealTimeEdges(history, analysis.IsCommitted)) : all)
        {
            if (edge.From != edge.To)
            {
                edges.Add(edge);
            }

            if (edges.Count > maxBytes / BytesPerEdge)
            {
                return null;
            }
        }

        return new DependencyGraph(history.Length, edges);
    }

    /// <summary>Returns the index of a node's first edge. Those of the next node begin where its edges end.</summary>
    public int GetFirstEdge(int node) => _starts[node];

    private static IEnumerable<Edge> FindEdges(ListVersions list, bool[] isCommitted)
    {
        if (list.Longest is not { Committed: var order })
        {
            yield break;
        }

        for (var position = 1; position < order.Length; position++)
        {
            yield return Follow(order[position - 1], order[position]);
        }

        // Lists only grow, so a committed append that the longest read lacks comes after all that it has.
        var unseen = list.Appends.Values
            .Where(append => append is { Position: < 0, Previous: null or { Position: >= 0 } } && isCommitted[append.Transaction]).ToList();
        if (order.Length > 0)
        {
            foreach (var append in unseen)
            {
                yield return Follow(order[^1], append);
            }
        }

        foreach (var read in list.Reads.Where(read => read.IsExternal))
        {
            if (read.Committed is [.., var last])
            {
                yield return new(last.Transaction, read.Transaction, EdgeKinds.WriteRead, list, last, Later: null, read);
            }

            if (read.IsCompatible)
            {
                foreach (var missed in read.Committed.Length < order.Length ? [order[read.Committed.Length]] : unseen)
                {
                    yield return new(read.Transaction, missed.Transaction, EdgeKinds.ReadWrite, list, missed, Later: null, read);
                }
            }
        }

        Edge Follow(AppendedValue first, AppendedValue second) =>
            new(first.Transaction, second.Transaction, EdgeKinds.WriteWrite, list, first, second, Read: null);
    }

    /// <summary>Leaves out the edges that follow from others. A transaction with an unknown outcome has no known end.</summary>
    private static IEnumerable<Edge> FindRealTimeEdges(TransactionOperation[] history, bool[] isCommitted)
    {
        var committed = Enumerable.Range(0, history.Length).Where(index => isCommitted[index]).ToList();
        var ending = new Queue<int>(
            committed.Where(index => history[index].Outcome == OperationOutcome.Succeeded).OrderBy(index => history[index].End));
        var latest = new Queue<int>();
        foreach (var next in committed.OrderBy(index => history[index].Start))
        {
            while (ending.TryPeek(out var ended) && history[ended].End < history[next].Start)
            {
                while (latest.TryPeek(out var earlier) && history[earlier].End < history[ended].Start)
                {
                    latest.Dequeue();
                }

                latest.Enqueue(ending.Dequeue());
            }

            foreach (var earlier in latest)
            {
                yield return new(earlier, next, EdgeKinds.RealTime, List: null, Append: null, Later: null, Read: null);
            }
        }
    }
}
