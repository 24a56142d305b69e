using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Routes;

/// <summary>GET /_api/wal/lastTick: a number that grows with every change that this server stores.</summary>
internal sealed class LastTickRoute(ServerContext server) : IRoute
{
    private const int CounterBits = 20;

    /// <summary>The counters begin anew at each start, so the time keeps the tick from going back.</summary>
    private readonly long _firstTick = server.Time.GetUtcNow().ToUnixTimeMilliseconds() << CounterBits;

    public IEnumerable<string> Paths => ["/_api/wal/lastTick"];

    public Task HandleAsync(ServerRequest request)
    {
        if (!request.IsGet || request.Suffixes.Length > 0)
        {
            return request.NotEmulatedAsync();
        }

        if (!request.Identity.IsAdmin)
        {
            return request.ErrorAsync(403, 11, "forbidden");
        }

        var tick = _firstTick + server.Users.ChangeCount;
        lock (server.Data.Gate)
        {
            tick += server.Data.ChangeCount;
        }

        return request.JsonAsync(200, new JsonObject
        {
            ["time"] = server.Time.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
            ["tick"] = tick.ToString(CultureInfo.InvariantCulture),
            ["server"] = new JsonObject { ["version"] = Product.ServerVersion, ["serverId"] = server.State.Id },
        });
    }
}
