using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Operations;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Traversals;

internal enum Uniqueness
{
    None,
    Path,
    Global,
}

/// <summary>The evaluated OPTIONS of a traversal. An empty set of collections is no restriction.</summary>
internal sealed record TraversalOptions(
    TraversalOrder Order,
    Uniqueness UniqueVertices,
    Uniqueness UniqueEdges,
    EdgeWeights Weights,
    HashSet<string> VertexCollections,
    HashSet<string> EdgeCollections)
{
    public static TraversalOptions Read(OperationOptions source, GraphSource graph, Row row)
    {
        var options = source.Read(
            row, "order", "bfs", "uniqueVertices", "uniqueEdges", "vertexCollections", "edgeCollections", "weightAttribute",
            "defaultWeight", "parallelism", "maxProjections", "indexHint", "useCache");
        var order = options["order"].AsString switch
        {
            "dfs" => TraversalOrder.DepthFirst,
            "bfs" => TraversalOrder.BreadthFirst,
            "weighted" => TraversalOrder.Weighted,
            _ when options["order"].IsNull => options["bfs"].IsTrue ? TraversalOrder.BreadthFirst : TraversalOrder.DepthFirst,
            _ => throw source.Refusal("order", options["order"]),
        };
        var result = new TraversalOptions(
            order,
            ReadUniqueness("uniqueVertices", Uniqueness.None),
            ReadUniqueness("uniqueEdges", Uniqueness.Path),
            order == TraversalOrder.Weighted ? EdgeWeights.Read(options) : EdgeWeights.One,
            ReadCollections("vertexCollections", graph.NamedGraph?.VertexCollections),
            ReadCollections("edgeCollections", graph.NamedGraph?.EdgeCollections));
        result.Check();
        return result;

        Uniqueness ReadUniqueness(string name, Uniqueness missing) => options[name].AsString switch
        {
            "none" => Uniqueness.None,
            "path" => Uniqueness.Path,
            "global" => Uniqueness.Global,
            _ when options[name].IsNull => missing,
            _ => throw source.Refusal(name, options[name]),
        };

        HashSet<string> ReadCollections(string name, IEnumerable<string>? ofNamedGraph)
        {
            var names = new HashSet<string>(StringComparer.Ordinal);
            foreach (var value in options[name].AsArray ?? new AqlArray(options[name].IsNull ? [] : [options[name]]))
            {
                var collection = value.AsString
                    ?? throw new QueryError(10, $"{name} option must be a string or an array of collection names");
                if (ofNamedGraph?.Contains(collection) == false)
                {
                    throw source.Refusal($"{name} with '{collection}', which is not in the graph,");
                }

                names.Add(row.Context.Data.Declare(collection).Name);
            }

            return names;
        }
    }

    private void Check()
    {
        if (UniqueEdges == Uniqueness.Global)
        {
            throw new QueryError(
                10, "uniqueEdges: 'global' is not supported, due to otherwise unpredictable results. Use 'path' or 'none' instead");
        }

        if (UniqueVertices == Uniqueness.Global && Order == TraversalOrder.DepthFirst)
        {
            throw new QueryError(
                10, "uniqueVertices: 'global' is only supported, with order: bfs|weighted due to otherwise unpredictable results.");
        }
    }
}
