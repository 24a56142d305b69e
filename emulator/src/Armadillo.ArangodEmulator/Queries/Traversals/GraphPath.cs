using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Traversals;

/// <summary>A path from a start vertex. It shares all but its last step with the path that it continues.</summary>
internal sealed class GraphPath(string vertex)
{
    /// <summary>The ID of the last vertex.</summary>
    public string Vertex { get; } = vertex;

    /// <summary>The last edge; null at the start.</summary>
    public AqlObject? Edge { get; private init; }

    public AqlValue EdgeValue => Edge is null ? AqlValue.Null : Edge;

    public GraphPath? Previous { get; private init; }

    public int Depth { get; private init; }

    /// <summary>The sum of the weights of its edges.</summary>
    public double Weight { get; private init; }

    public GraphPath Continue(Connection connection, double weight) =>
        new(connection.Neighbour) { Edge = connection.Edge, Previous = this, Depth = Depth + 1, Weight = Weight + weight };

    /// <summary>Returns this path and each shorter one, back to the start.</summary>
    public IEnumerable<GraphPath> Backwards()
    {
        for (var path = this; path is not null; path = path.Previous)
        {
            yield return path;
        }
    }
}

/// <summary>The options <c>weightAttribute</c> and <c>defaultWeight</c>.</summary>
internal sealed record EdgeWeights(string? Attribute, double Default)
{
    public static EdgeWeights One { get; } = new(null, 1);

    public static EdgeWeights Read(AqlValue options) =>
        new(options["weightAttribute"].AsString, Checked(options["defaultWeight"] is { IsNumber: true } given ? given.Number : 1));

    public double Of(AqlObject edge) =>
        Attribute is not null && edge.TryGet(Attribute, out var weight) && weight.IsNumber ? Checked(weight.Number) : Default;

    private static double Checked(double weight) => weight >= 0 ? weight : throw new QueryError(1948, "negative edge weight found");
}
