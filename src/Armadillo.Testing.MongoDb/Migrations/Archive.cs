using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>Restores an archive of <c>mongodump</c> with <c>mongorestore</c>.</summary>
internal static class Archive
{
    private static ReadOnlySpan<byte> Magic => [0x6d, 0xe2, 0x99, 0x81];

    public static bool IsArchive(string path)
    {
        using var stream = MigrationFile.Open(path);
        return ReadMagic(stream);
    }

    public static async Task RestoreAsync(MigrationFile file, MongoConnection primary, ServerTools tools, CancellationToken token)
    {
        var collections = ListCollections(file);
        var targets = DumpedDatabases.Map(collections.Select(name => name.Database), file.Database, file.Name);
        if (targets.Count == 0)
        {
            throw new MigrationException($"{file.Name} has no collection to restore.");
        }

        List<string> arguments =
        [
            $"--config={await tools.WriteSecretAsync("restore.yaml", $"uri: \"{tools.Url}\"", token).ConfigureAwait(false)}",
            $"--archive={tools.Share(file.FullPath, withSiblings: false)}",
            "--stopOnError", "--bypassDocumentValidation", "--maintainInsertionOrder", "--writeConcern=1",
            .. file.IsCompressed ? ["--gzip"] : Array.Empty<string>(),
            .. targets.SelectMany(pair => new[] { $"--nsInclude={pair.Key}.*", $"--nsFrom={pair.Key}.*", $"--nsTo={pair.Value}.*" }),
        ];
        await tools.RunAsync("mongorestore", arguments, file, token).ConfigureAwait(false);

        // The tool succeeds even if it has skipped everything.
        foreach (var name in collections.Where(name => targets.ContainsKey(name.Database) && !name.IsSystem))
        {
            if (!await primary.HasCollectionAsync(targets[name.Database], name.Name, token).ConfigureAwait(false))
            {
                throw new MigrationException($"mongorestore has not restored {name} of {file.Name}.");
            }
        }
    }

    private static bool ReadMagic(Stream stream)
    {
        Span<byte> start = stackalloc byte[Magic.Length];
        stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        return start.SequenceEqual(Magic);
    }

    /// <summary>An archive begins with a header and one document for each collection. Those with a dollar sign hold its users.</summary>
    private static List<CollectionName> ListCollections(MigrationFile file)
    {
        using var stream = MigrationFile.Open(file.FullPath);
        ReadMagic(stream);
        return [.. BsonDocuments.Read(file, stream).Skip(1).Select(entry => new RawBsonDocument(entry.Bytes))
            .Select(entry => new CollectionName(entry["db"].AsString, entry["collection"].AsString))
            .Where(name => !name.Name.StartsWith('$'))];
    }
}
