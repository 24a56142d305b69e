using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Users;

/// <summary>/_admin/auth/reload: reads the users without waiting for the next heartbeat.</summary>
internal sealed class UserReloadRoute(ServerContext server) : DataRoute(server)
{
    public override IEnumerable<string> Paths => ["/_admin/auth/reload"];

    protected override async Task<Reply> AnswerAsync(ServerRequest request, JsonNode? body)
    {
        if (!request.Identity.IsAdmin)
        {
            throw new DataError(403, 403, "forbidden");
        }

        await Server.Users.ReloadAsync(request.Aborted);
        return Reply.Ok([]);
    }
}
