using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Processes.DataServer;

namespace Armadillo.ArangodEmulator.Tests.Storage;

public sealed class StoredDefinitionTests
{
    [Fact]
    public async Task Views_schemas_and_padded_keys_survive_a_kill()
    {
        await using var server = await SingleServer.ReadyAsync("--server.authentication", "false");
        await using var db = new DataServer(server.Port, "");
        await db.OkAsync("POST collection {'name':'c','keyOptions':{'type':'padded'},'schema':{'rule':{'required':['n']}}}");
        await db.OkAsync("POST view {'name':'v','type':'arangosearch','links':{'c':{'includeAllFields':true}}}");
        await db.OkAsync("PUT view/v/rename {'name':'w'}");
        await db.OkAsync("PUT collection/c/rename {'name':'d'}");
        await db.OkAsync("POST document/d {'_key':'0000000000000fff','n':1}");

        await server.RestartAsync("--server.authentication", "false");

        AssertJson("true", (await db.OkAsync("GET view/w/properties"))["links"]!["d"]!["includeAllFields"]);
        AssertJson("'0000000000001000'", (await db.OkAsync("POST document/d {'n':2}"))["_key"]);
        await db.FailsAsync(400, 1620, "POST document/d {}");
    }
}
