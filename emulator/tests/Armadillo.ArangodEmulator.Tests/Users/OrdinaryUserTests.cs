using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Processes.DataServer;

namespace Armadillo.ArangodEmulator.Tests.Users;

public sealed class OrdinaryUserTests
{
    [Fact]
    public async Task A_user_sees_and_changes_only_what_the_grants_allow()
    {
        await using var server = await SingleServer.ReadyAsync();
        await using var system = new DataServer(server.Port, "", Requests.Basic("root", ""));
        await using var db = new DataServer(server.Port, "/_db/d", Requests.Basic("u", ""));
        await system.OkAsync("POST database {'name':'d','users':[{'username':'u','extra':{'a':1}}]}");
        await db.OkAsync("POST collection {'name':'hidden'}");
        await db.OkAsync("POST collection {'name':'shown'}");
        await system.OkAsync("PUT user/u/database/d/hidden {'grant':'none'}");
        await system.OkAsync("PUT user/u/database/d/shown {'grant':'ro'}");

        await db.FailsAsync(403, 11, "GET collection/hidden/properties");
        await db.FailsAsync(403, 11, "GET collection/hidden/count");
        await db.FailsAsync(403, 11, "PUT collection/shown/truncate");
        await db.FailsAsync(501, 9, "POST cursor {'query':'FOR d IN hidden RETURN d','options':{'skipInaccessibleCollections':true}}");
        AssertJson("'shown'", (await db.OkAsync("GET collection"))["result"]![0]!["name"]);
        AssertJson("'server'", (await db.OkAsync("GET version?details=true"))["details"]!["mode"]);
        AssertJson("{'a':1,'b':2}", (await db.OkAsync("PATCH user/u {'extra':{'b':2}}"))["extra"]);
        Assert.Equal(401, (await server.GetAsync("/_db/none/_api/version", Requests.Basic("u", ""))).Status);
        Assert.Equal(404, (await server.GetAsync("/_db/none/_api/version", Requests.Basic("root", ""))).Status);
    }
}
