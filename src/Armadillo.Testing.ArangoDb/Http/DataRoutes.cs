using System.Collections.Frozen;

namespace Armadillo.Testing.ArangoDb.Http;

/// <summary>The routes below <c>/_api</c> that act on the content of a database.</summary>
internal static class DataRoutes
{
    private static readonly FrozenSet<string> _names =
    [
        "analyzer", "aqlfunction", "batch", "collection", "cursor", "document", "edges", "explain", "foxx", "gharial", "import", "index",
        "replication", "simple", "tasks", "transaction", "view",
    ];

    /// <summary>Returns whether the segments of a path begin with such a route.</summary>
    public static bool Contains(string[] segments) => segments is ["_api", var name, ..] && _names.Contains(name);
}
