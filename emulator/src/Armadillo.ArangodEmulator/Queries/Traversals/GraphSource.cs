using Armadillo.ArangodEmulator.Graphs;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries.Traversals;

[Flags]
internal enum Direction
{
    Outbound = 1,
    Inbound = 2,
    Any = Outbound | Inbound,
}

/// <summary>An edge as it is seen from one of its ends.</summary>
/// <param name="Edge">The document.</param>
/// <param name="Neighbour">The ID of the vertex at the other end.</param>
internal readonly record struct Connection(AqlObject Edge, string Neighbour);

/// <summary>The edges that a traversal or a path search follows: a named graph, or a list of collections.</summary>
/// <param name="defaultDirection">The direction in a named graph.</param>
/// <param name="graphName">Null for a list of collections.</param>
/// <param name="collections">The list.</param>
internal sealed class GraphSource(
    Direction defaultDirection, Expression? graphName, IReadOnlyList<(CollectionReference Collection, Direction Direction)> collections)
{
    private readonly OrderedDictionary<QueryCollection, Direction> _edgeCollections = [];
    private readonly Dictionary<string, List<Connection>> _connections = new(StringComparer.Ordinal);
    private bool _isIndexed;

    /// <summary>Null for a list of collections.</summary>
    public Graph? NamedGraph { get; private set; }

    public static string CollectionOf(string id) => id[..id.IndexOf('/', StringComparison.Ordinal)];

    /// <summary>Returns a vertex, or null if it does not exist.</summary>
    public static AqlValue FindVertex(string id, QueryData data)
    {
        var collection = CollectionOf(id);
        return data.TryOpen(collection)?.FindInSnapshot(id[(collection.Length + 1)..]) ?? AqlValue.Null;
    }

    /// <summary>Returns a vertex that an edge refers to. One that does not exist is null, with a warning.</summary>
    public static AqlValue GetVertex(string id, QueryContext context)
    {
        var vertex = FindVertex(id, context.Data);
        return vertex.IsNull ? context.Warnings.Add(1202, $"vertex '{id}' not found") : vertex;
    }

    /// <exception cref="QueryError">The server needs a WITH for the collection of the vertex.</exception>
    public static void CheckDeclared(string id, QueryData data)
    {
        if (data.RequiresWith && CollectionOf(id) is var name && !data.IsDeclared(name))
        {
            throw new QueryError(
                1521, $"collection not known to traversal: '{name}'. please add 'WITH {name}' as the first line in your AQL");
        }
    }

    /// <summary>Returns the ID that a value names. Any other value gives null and a warning.</summary>
    public static string? ReadVertexId(AqlValue value, string operation, QueryContext context)
    {
        if ((value.AsString ?? value["_id"].AsString) is { } id && id.Contains('/', StringComparison.Ordinal))
        {
            CheckDeclared(id, context.Data);
            return id;
        }

        context.Warnings.Add(10, $"Invalid input for {operation}: Only id strings or objects with _id are allowed");
        return null;
    }

    /// <summary>arangod rejects a constant null, number or boolean when it plans the query, and only warns of a computed one.</summary>
    public static void CheckConstantVertex(Expression vertex, Row row)
    {
        if (vertex.IsConstant && vertex.Evaluate(row).Type is AqlType.Null or AqlType.Bool or AqlType.Number)
        {
            throw new QueryError(1501, "invalid start vertex. Must either be an _id string or an object with _id.");
        }
    }

    public void Prepare(Row row)
    {
        var data = row.Context.Data;
        if (graphName is not null)
        {
            var name = graphName.Evaluate(row).AsString ?? throw new QueryError(1501, "invalid graph name");
            NamedGraph = data.Graphs.Value.FirstOrDefault(graph => graph.Name == name)
                ?? throw new QueryError(1924, $"graph '{name}' not found") { Status = 404 };
            if (NamedGraph.Edges.IsEmpty)
            {
                throw new QueryError(1940, "empty graph");
            }

            foreach (var edges in NamedGraph.EdgeCollections)
            {
                AddEdges(data.DeclareScan(edges), defaultDirection);
            }

            DeclareVertices(NamedGraph.VertexCollections, data);
            return;
        }

        foreach (var (collection, direction) in collections)
        {
            AddEdges(data.DeclareScan(collection.GetName(row.Context)), direction);
        }

        if (data.RequiresWith && data.DeducesVertexCollections)
        {
            var used = data.Graphs.Value.SelectMany(static graph => graph.Edges)
                .Where(definition => _edgeCollections.Keys.Any(edges => edges.Name == definition.Collection));
            DeclareVertices(used.SelectMany(static definition => definition.Vertices), data);
        }
    }

    public void KeepOnly(IReadOnlySet<string> edgeCollections)
    {
        foreach (var collection in _edgeCollections.Keys.Where(edges => !edgeCollections.Contains(edges.Name)).ToList())
        {
            _edgeCollections.Remove(collection);
        }
    }

    /// <summary>Returns the edges of a vertex by collection, the outbound ones first, as recorded.</summary>
    public IReadOnlyList<Connection> ConnectionsOf(string id)
    {
        if (!_isIndexed)
        {
            foreach (var (collection, direction) in _edgeCollections)
            {
                Index(direction.HasFlag(Direction.Outbound) ? collection.Scan() : [], "_from", "_to");
                Index(direction.HasFlag(Direction.Inbound) ? collection.Scan() : [], "_to", "_from");
            }

            _isIndexed = true;
        }

        return _connections.GetValueOrDefault(id) ?? [];
    }

    private static void DeclareVertices(IEnumerable<string> names, QueryData data)
    {
        foreach (var name in names)
        {
            data.Declare(name);
        }
    }

    private void AddEdges(QueryCollection collection, Direction direction)
    {
        if (!collection.IsEdge)
        {
            throw new QueryError(1218, $"invalid collection type: '{collection.Name}' is not an edge collection");
        }

        if (!_edgeCollections.TryAdd(collection, direction) && _edgeCollections[collection] != direction)
        {
            throw new QueryError(1218, $"conflicting directions specified for collection '{collection.Name}'");
        }
    }

    private void Index(IReadOnlyList<AqlValue> edges, string near, string far)
    {
        foreach (var edge in edges)
        {
            var id = edge[near].ToText();
            if (!_connections.TryGetValue(id, out var connections))
            {
                _connections[id] = connections = [];
            }

            connections.Add(new Connection(edge.AsObject!, edge[far].ToText()));
        }
    }
}
