using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Server;

namespace Armadillo.ArangodEmulator.Collections;

/// <summary>The system collections that every database of arangod has. A single server creates each when a request names it.</summary>
internal static class BuiltInCollections
{
    public static void Provide(ServerContext server, string databaseName, string name)
    {
        if (server.State.Role != ServerRole.Single
            || name is not ("_graphs" or "_analyzers" or "_aqlfunctions" or "_apps" or "_appbundles" or "_jobs" or "_queues"))
        {
            return;
        }

        lock (server.Data.Gate)
        {
            var database = server.Data.Get(databaseName);
            if (!database.Has(name))
            {
                server.Data.CreateCollection(database, new JsonObject { ["name"] = name, ["isSystem"] = true }, server.State.Id);
            }
        }
    }
}
