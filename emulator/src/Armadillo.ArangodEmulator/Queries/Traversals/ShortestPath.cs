using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Operations;
using Armadillo.ArangodEmulator.Queries.Runtime;

namespace Armadillo.ArangodEmulator.Queries.Traversals;

/// <summary><c>FOR vertex, edge IN OUTBOUND SHORTEST_PATH start TO target …</c>, by Dijkstra's algorithm.</summary>
internal sealed class ShortestPath(Expression start, Expression target, GraphSource graph, OperationOptions options) : Operation
{
    private EdgeWeights _weights = EdgeWeights.One;

    public required Variable Vertex { get; init; }

    public required Variable? Edge { get; init; }

    public override IEnumerable<Expression?> Expressions => [start, target];

    public override IEnumerable<Variable?> Outputs => [Vertex, Edge];

    public override void Prepare(Row row)
    {
        graph.Prepare(row);
        GraphSource.CheckConstantVertex(start, row);
        GraphSource.CheckConstantVertex(target, row);
        var weights = EdgeWeights.Read(options.Read(row, "weightAttribute", "defaultWeight", "useCache", "indexHint"));
        _weights = weights.Attribute is null ? EdgeWeights.One : weights;
    }

    public override IEnumerable<Row> Run(IEnumerable<Row> input, Row row)
    {
        foreach (var _ in input)
        {
            if (ReadEnd(start, row) is not { } from || ReadEnd(target, row) is not { } to || Search(from, to, row.Context) is not { } path)
            {
                continue;
            }

            foreach (var step in path.Backwards().Reverse())
            {
                row[Vertex] = GraphSource.GetVertex(step.Vertex, row.Context);
                row.Set(Edge, step.EdgeValue);
                yield return row;
            }
        }
    }

    /// <summary>Returns null unless the expression names a vertex that exists.</summary>
    private static string? ReadEnd(Expression end, Row row)
    {
        var id = GraphSource.ReadVertexId(end.Evaluate(row), "Shortest Path", row.Context);
        return id is null || GraphSource.FindVertex(id, row.Context.Data).IsNull ? null : id;
    }

    private GraphPath? Search(string from, string to, QueryContext context)
    {
        var queue = new PathQueue(_weights.Attribute is null ? TraversalOrder.BreadthFirst : TraversalOrder.Weighted);
        var settled = new HashSet<string>(StringComparer.Ordinal);
        for (var path = new GraphPath(from); path is not null; path = queue.Take())
        {
            context.Step();
            if (path.Vertex == to)
            {
                return path;
            }

            if (!settled.Add(path.Vertex))
            {
                continue;
            }

            GraphSource.CheckDeclared(path.Vertex, context.Data);
            foreach (var connection in graph.ConnectionsOf(path.Vertex))
            {
                queue.Add(path.Continue(connection, _weights.Of(connection.Edge)));
            }
        }

        return null;
    }
}
