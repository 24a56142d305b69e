using Armadillo.ArangodEmulator.Authentication;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;
using Armadillo.ArangodEmulator.Sharding;
using Armadillo.ArangodEmulator.Supervision;

namespace Armadillo.ArangodEmulator.Transactions;

/// <summary>Asks the other coordinators about all their transactions, for each belongs to the one that has begun it.</summary>
internal sealed class OtherCoordinators(ServerContext server)
{
    private const string User = "user";
    private const string Local = "local";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan _retryInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>On whose behalf a request is made: another coordinator names its client.</summary>
    public static Identity ClientOf(ServerRequest request) =>
        request.Identity.IsSuperuser && request.QueryFlag(Local) && request.Query(User) is { Length: > 0 } user
            ? new Identity(user, true, false)
            : request.Identity;

    /// <summary>The answers of those that answer; none when the request comes from another coordinator or there is no other.</summary>
    public async Task<IReadOnlyList<PeerAnswer>> AskAsync(ServerRequest request)
    {
        if (server.Cluster is not { } cluster || request.QueryFlag(Local))
        {
            return [];
        }

        var user = Uri.EscapeDataString(request.Identity.User);
        var path = $"/_db/{Uri.EscapeDataString(request.Database)}{request.Path}?{Local}=true&{User}={user}";
        var others = cluster.Cache.Now.Tree.NodeAt("Current/Coordinators").Members.Keys.Where(id => id != server.State.Id);
        var answers = await Task.WhenAll(others.Select(id => AskAsync(cluster, id, path, request)));
        return [.. answers.OfType<PeerAnswer>()];
    }

    /// <summary>As <c>Manager::toVelocyPack</c>, it also retries a refused connection, so a killed coordinator costs the timeout.</summary>
    /// <returns>Null for one that has logged off, or does not answer in time.</returns>
    private async Task<PeerAnswer?> AskAsync(ClusterMember cluster, string id, string path, ServerRequest request)
    {
        var startedAt = server.Time.GetTimestamp();
        var left = _timeout;
        while (left > TimeSpan.Zero && DbServers.Endpoint(cluster.Cache.Now.Tree, id) is { } endpoint)
        {
            try
            {
                return await server.Peers.SendAsync(new HttpMethod(request.Method), endpoint, path, null, left, request.Aborted);
            }
            catch (HttpRequestException)
            {
                await Task.Delay(_retryInterval, server.Time, request.Aborted);
            }

            left = _timeout - server.Time.GetElapsedTime(startedAt);
        }

        return null;
    }
}
