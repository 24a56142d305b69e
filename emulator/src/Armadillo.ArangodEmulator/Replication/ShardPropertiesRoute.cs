using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Replication;

/// <summary>/_api/collection on a DB server: only the properties of a shard, which have the state of its key generator.</summary>
internal sealed class ShardPropertiesRoute(ServerContext server) : DataRoute(server)
{
    public const string Root = "/_api/collection";

    public override IEnumerable<string> Paths => [Root];

    protected override Task<Reply> AnswerAsync(ServerRequest request, JsonNode? body)
    {
        if (request is not { Method: "GET", Suffixes: [var name, "properties"] })
        {
            throw NotHere(request);
        }

        lock (Server.Data.Gate)
        {
            var shard = Server.Data.Get(request.Database).Get(name);
            return Task.FromResult(Reply.Ok(shard.Properties.Full(shard.LastValue)));
        }
    }
}
