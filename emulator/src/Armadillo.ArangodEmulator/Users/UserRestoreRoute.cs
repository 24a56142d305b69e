using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Cluster;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Users;

/// <summary>/_api/replication/restore-data for _users only: inserts a user, or replaces the one with that name.</summary>
internal sealed class UserRestoreRoute(ServerContext server) : DataRoute(server)
{
    public override IEnumerable<string> Paths => ["/_api/replication/restore-data"];

    protected override async Task<Reply> AnswerAsync(ServerRequest request, JsonNode? body)
    {
        if (request is not { Method: "PUT", Suffixes: [], Database: Database.System }
            || request.Query("collection") != UserDocument.Collection)
        {
            throw NotHere(request);
        }

        CheckRights(request, Database.System);
        CheckWritable();

        // The emulator's hashes have no salt, so the password of a user from a real server could not be checked.
        if (body is not JsonObject document || document.TextAt("authData", "simple", "salt") != "" || document.TextAt("_key") is null)
        {
            throw DataError.NotEmulated("restoring anything but one document from the emulator's own _users");
        }

        var user = UserDocument.Read(document);
        await Server.Users.ChangeAsync(user.Name, _ => user, request.Aborted);
        return new Reply(200, new JsonObject { ["result"] = true });
    }

    /// <summary>A dump with several lines is not JSON, but no mistake of the client.</summary>
    protected override async Task<JsonNode?> ReadBodyAsync(ServerRequest request) => await request.ReadJsonAsync();
}
