using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Http;
using Armadillo.ArangodEmulator.Users;

namespace Armadillo.ArangodEmulator.Collections;

/// <summary>The grants that requests to /_api/collection need.</summary>
internal static class CollectionRights
{
    public static bool CanRead(ServerRequest request, string collection) =>
        request.Identity.Level(request.Database, collection) != User.None;

    /// <exception cref="DataError">403 and 11.</exception>
    public static void Check(ServerRequest request, string collection)
    {
        var canWrite = request.Identity.Level(request.Database, collection) == User.ReadWrite;
        var isAllowed = request switch
        {
            { IsGet: true } or { Suffixes: [_, "responsibleShard" or "load" or "unload" or "loadIndexesIntoMemory"] } =>
                CanRead(request, collection),
            { Suffixes: [_, "truncate"] } => canWrite,
            _ => canWrite && request.Identity.Level(request.Database) == User.ReadWrite,
        };
        if (!isAllowed)
        {
            throw new DataError(403, 11, "forbidden");
        }
    }
}
