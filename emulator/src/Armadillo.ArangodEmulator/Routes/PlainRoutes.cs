using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Routes;

/// <summary>GET /_admin/time.</summary>
internal sealed class TimeRoute(ServerContext server) : IRoute
{
    public IEnumerable<string> Paths => ["/_admin/time"];

    public Task HandleAsync(ServerRequest request) =>
        request.OkAsync(new JsonObject { ["time"] = server.Time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0 });
}

/// <summary>/_admin/routing/reload: done at once, for there are no Foxx services whose routes could be read anew.</summary>
internal sealed class ReloadRoute : IRoute
{
    public IEnumerable<string> Paths => ["/_admin/routing/reload"];

    public Task HandleAsync(ServerRequest request) => request.OkAsync([]);
}

/// <summary>What belongs to arangod and not to its lifecycle: 501, never an invented answer.</summary>
internal sealed class NotEmulatedRoute : IRoute
{
    public IEnumerable<string> Paths =>
    [
        "/_admin/aardvark", "/_admin/actions", "/_admin/activities", "/_admin/async-registry", "/_admin/backup",
        "/_admin/cluster-info", "/_admin/compact", "/_admin/database/target-version", "/_admin/deployment", "/_admin/echo",
        "/_admin/execute", "/_admin/job", "/_admin/license", "/_admin/options-description", "/_admin/options-public", "/_admin/routing",
        "/_admin/server/databaseDefaults", "/_admin/server/encryption",
        "/_admin/server/tls", "/_admin/statistics", "/_admin/statistics-description", "/_admin/supervisionState", "/_admin/support-info",
        "/_admin/system-report", "/_admin/telemetrics", "/_admin/usage-metrics", "/_admin/wal",
        "/_api/agency/agency-callbacks", "/_api/aql", "/_api/aql-builtin", "/_api/batch", "/_api/cluster/agency-cache",
        "/_api/cluster/cluster-info", "/_api/document-state", "/_api/dump", "/_api/endpoint", "/_api/engine/stats", "/_api/explain",
        "/_api/key-generators", "/_api/replication",
        "/_api/simple", "/_api/ttl", "/_api/upload", "/_api/wal", "/_internal/traverser",
    ];

    public Task HandleAsync(ServerRequest request) => request.NotEmulatedAsync();
}

/// <summary>Data, on servers that have none.</summary>
internal sealed class NoDataRoute(params string[] paths) : IRoute
{
    public IEnumerable<string> Paths { get; } = paths;

    public Task HandleAsync(ServerRequest request) => request.NotEmulatedAsync();
}

/// <summary>The agency; only servers may talk to it.</summary>
internal sealed class AgencyRoute(ServerContext server) : IRoute
{
    public IEnumerable<string> Paths => ["/_api/agency", "/_api/agency_priv"];

    public Task HandleAsync(ServerRequest request)
    {
        if (server.Agent is not { } agent)
        {
            return request.UnknownPathAsync();
        }

        // The agent reads the path itself, so it gets it without /_db/NAME.
        request.Context.Request.Path = request.Path;
        return agent.HandleAsync(request.Context);
    }
}
