using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Operations;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Traversals;

/// <summary><c>FOR vertex, edge, path IN min..max OUTBOUND start …</c></summary>
internal sealed class Traversal(Expression? depth, Expression start, GraphSource graph, SourcePosition position) : Operation
{
    // The emulator's own limits for one start vertex. They end a traversal that would never finish within seconds.
    private const int MaxPaths = 2_000_000;
    private const int MaxPathElements = 20_000_000;

    private readonly List<Expression> _pathConditions = [];
    private TraversalOptions _options = null!;
    private long _minDepth = 1;
    private long _maxDepth = 1;

    public required Variable Vertex { get; init; }

    public required Variable? Edge { get; init; }

    public required Variable? Path { get; init; }

    public required Expression? Prune { get; init; }

    /// <summary>The variable of <c>PRUNE name = condition</c>.</summary>
    public required Variable? PruneResult { get; init; }

    public required OperationOptions Options { get; init; }

    public override IEnumerable<Expression?> Expressions => [start, Prune];

    public override IEnumerable<Variable?> Outputs => [Vertex, Edge, Path, PruneResult];

    /// <summary>
    /// Takes from a FILTER that directly follows what must hold for all edges or vertices of a path. arangod checks that during the
    /// traversal, which matters with globally unique vertices: a path that fails must not use up its vertex.
    /// </summary>
    public void AdoptConditions(Expression filter)
    {
        if (filter is LogicalOperation { Symbol: "AND" } both)
        {
            AdoptConditions(both.Left);
            AdoptConditions(both.Right);
        }
        else if (filter is ArrayComparison { Quantifier.Kind: QuantifierKind.All or QuantifierKind.None, Right.IsConstant: true } comparison
            && comparison.Left is Expansion { IsPlainProjection: true } expansion
            && expansion.Source is AttributeAccess { Name: "edges" or "vertices", Target: VariableReference source }
            && source.Variable == Path)
        {
            _pathConditions.Add(filter);
        }
    }

    public override void Prepare(Row row)
    {
        if (depth is not null)
        {
            _minDepth = ReadDepth((depth as RangeOperation)?.Left ?? depth, row);
            _maxDepth = ReadDepth((depth as RangeOperation)?.Right ?? depth, row);
        }

        if (_minDepth > _maxDepth)
        {
            throw InvalidDepth();
        }

        graph.Prepare(row);
        GraphSource.CheckConstantVertex(start, row);
        _options = TraversalOptions.Read(Options, graph, row);
        if (_options.EdgeCollections.Count > 0)
        {
            graph.KeepOnly(_options.EdgeCollections);
        }
    }

    public override IEnumerable<Row> Run(IEnumerable<Row> input, Row row)
    {
        foreach (var _ in input)
        {
            if (GraphSource.ReadVertexId(start.Evaluate(row), "traversal", row.Context) is not { } id || !CanStartAt(id, row.Context.Data))
            {
                continue;
            }

            foreach (var visited in Walk(id, row))
            {
                yield return visited;
            }
        }
    }

    private static QueryError InvalidDepth() => new(1501, "invalid traversal depth");

    private static long ReadDepth(Expression bound, Row row)
    {
        if (!bound.IsConstant || bound.Evaluate(row) is not { IsNumber: true, Number: >= 0 } value || !double.IsInteger(value.Number))
        {
            throw InvalidDepth();
        }

        return value.ToInteger();
    }

    private bool CanStartAt(string id, QueryData data)
    {
        if (!GraphSource.FindVertex(id, data).IsNull)
        {
            return true;
        }

        // The manual promises an empty result for a missing start vertex, but arangod follows edges without looking at their vertices.
        if (graph.ConnectionsOf(id).Count > 0)
        {
            throw QueryError.Refusal($"a traversal from '{id}', which has edges but does not exist,", position);
        }

        return false;
    }

    private IEnumerable<Row> Walk(string id, Row row)
    {
        var uniqueness = new UniquenessCheck(_options.UniqueVertices, _options.UniqueEdges);
        var queue = new PathQueue(_options.Order);
        var paths = 0L;
        var pathElements = 0L;
        for (var path = new GraphPath(id); path is not null; path = queue.Take())
        {
            row.Context.Step();
            if (!uniqueness.Allows(path))
            {
                continue;
            }

            var isResult = path.Depth >= _minDepth;
            if (isResult || Prune is not null || _pathConditions.Count > 0)
            {
                SetVariables(path, row);
                pathElements += Path is { IsUsed: true } ? path.Depth : 0;
            }

            if (!_pathConditions.TrueForAll(condition => condition.Evaluate(row).IsTrue))
            {
                row.Context.Filtered++;
                continue;
            }

            uniqueness.Add(path);
            var pruned = Prune?.Evaluate(row) ?? AqlValue.Null;
            row.Set(PruneResult, pruned);
            if (isResult)
            {
                yield return row;
            }

            if (path.Depth < _maxDepth && !pruned.IsTrue)
            {
                paths += Expand(path, queue, row.Context.Data);
            }

            if (paths > MaxPaths || pathElements + uniqueness.Comparisons / 10 > MaxPathElements)
            {
                throw QueryError.Refusal($"a traversal with so many or such long paths (it stopped after {paths} paths)", position);
            }
        }
    }

    /// <summary>Returns the number of paths that it has added.</summary>
    private int Expand(GraphPath path, PathQueue queue, QueryData data)
    {
        var connections = graph.ConnectionsOf(path.Vertex);
        foreach (var connection in connections)
        {
            if (_options.VertexCollections.Count == 0
                || _options.VertexCollections.Contains(GraphSource.CollectionOf(connection.Neighbour)))
            {
                GraphSource.CheckDeclared(connection.Neighbour, data);
                queue.Add(path.Continue(connection, _options.Weights.Of(connection.Edge)));
            }
        }

        return connections.Count;
    }

    private void SetVariables(GraphPath path, Row row)
    {
        row.Set(Edge, path.EdgeValue);
        if (Vertex.IsUsed)
        {
            row[Vertex] = GraphSource.GetVertex(path.Vertex, row.Context);
        }

        if (Path is { IsUsed: true })
        {
            var steps = path.Backwards().Reverse().ToList();
            row[Path] = AqlValue.Object(
                ("edges", AqlValue.Array(steps.Skip(1).Select(static step => step.EdgeValue))),
                ("vertices", AqlValue.Array(steps.Select(step => GraphSource.GetVertex(step.Vertex, row.Context)))),
                ("weights", AqlValue.Array(steps.Select(static step => (AqlValue)step.Weight))));
        }
    }
}
