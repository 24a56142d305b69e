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

    /// <summary>An archive begins with a header and one document for each collection. Those with a dollar sign hold its users.</summary>
    /// <exception cref="MigrationException">It is damaged, or has no collection.</exception>
    public static List<CollectionName> ListCollections(MigrationFile file)
    {
        try
        {
            using var stream = MigrationFile.Open(file.FullPath);
            ReadMagic(stream);
            var names = BsonDocuments.Read(file, stream).Skip(1).Select(entry => new RawBsonDocument(entry.Bytes))
                .Select(entry => new CollectionName(entry["db"].AsString, entry["collection"].AsString))
                .Where(name => !name.Name.StartsWith('$') && !DumpedDatabases.IsOfServer(name.Database)).ToList();
            return names.Count > 0 ? names : throw new MigrationException($"{file.Name} has no collection to restore.");
        }
        catch (Exception e) when (e is not MigrationException)
        {
            throw new MigrationException($"The archive {file.Name} cannot be read: {e.Message}", e);
        }
    }

    public static async Task RestoreAsync(
        MigrationFile file, DumpedDatabases databases, MongoConnection primary, ServerTools tools, CancellationToken token)
    {
        var collections = ListCollections(file);
        var targets = collections.Select(name => name.Database).Distinct().ToDictionary(name => name, databases.GetTarget);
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
        foreach (var name in collections.Where(name => !name.IsSystem))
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
}
