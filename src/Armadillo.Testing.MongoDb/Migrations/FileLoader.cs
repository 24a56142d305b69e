using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>Loads the files of one migration, each in the way of its kind.</summary>
internal sealed class FileLoader(Instance member, MongoConnection primary, ServerTools tools)
{
    /// <param name="files">The files, in their order.</param>
    /// <param name="cancellationToken">Cancels the loading.</param>
    public async Task LoadAsync(List<MigrationFile> files, CancellationToken cancellationToken)
    {
        // Indexes are faster to build after a dump. Before a JSON file, they show the position of a duplicate.
        var dumped = files.TakeWhile(file => file.Kind <= FileKind.Bson).ToList();
        await ForEachAsync(dumped, file => LoadAsync(file, cancellationToken)).ConfigureAwait(false);
        await ForEachAsync(dumped.Where(file => file.Kind == FileKind.Metadata), file => CreateIndexesAsync(file, cancellationToken))
            .ConfigureAwait(false);
        await ForEachAsync(files.Skip(dumped.Count), file => LoadAsync(file, cancellationToken)).ConfigureAwait(false);
    }

    private static async Task ForEachAsync(IEnumerable<MigrationFile> files, Func<MigrationFile, Task> workAsync)
    {
        foreach (var file in files)
        {
            try
            {
                await workAsync(file).ConfigureAwait(false);
            }
            catch (Exception e) when (e is not (MigrationException or OperationCanceledException))
            {
                throw new MigrationException($"{file.Name}: {e.Message}", e);
            }
        }
    }

    private async Task LoadAsync(MigrationFile file, CancellationToken cancellationToken)
    {
        switch (file.Kind)
        {
            case FileKind.Archive:
                await Archive.RestoreAsync(file, primary, tools, cancellationToken).ConfigureAwait(false);
                break;
            case FileKind.Metadata:
                await CreateAsync(file, CollectionMetadata.Read(file).Options, cancellationToken).ConfigureAwait(false);
                break;
            case FileKind.Bson or FileKind.Json:
                await CreateAsync(file, options: [], cancellationToken).ConfigureAwait(false);
                await new DocumentLoader(primary, file).RunAsync(cancellationToken).ConfigureAwait(false);
                break;
            case FileKind.Script:
                await Script.RunAsync(file, tools, cancellationToken).ConfigureAwait(false);
                break;
            default:
                member.AddNote(new Note($"{file.Name} was not loaded, because it belongs to the dumped server rather than to its data"));
                break;
        }
    }

    /// <summary>Without options, an existing collection will do.</summary>
    private async Task CreateAsync(MigrationFile file, BsonDocument options, CancellationToken cancellationToken)
    {
        var exists = await primary.HasCollectionAsync(file.Database, file.Collection, cancellationToken).ConfigureAwait(false);
        if (options.ElementCount > 0 || !exists)
        {
            var command = new BsonDocument("create", file.Collection).AddRange(options).Set("writeConcern", new BsonDocument("w", 1));
            await primary.RunAsync(file.Database, command, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task CreateIndexesAsync(MigrationFile file, CancellationToken cancellationToken)
    {
        if (CollectionMetadata.Read(file).Indexes is [_, ..] indexes)
        {
            var command = new BsonDocument { { "createIndexes", file.Collection }, { "indexes", new BsonArray(indexes) } };
            await primary.RunAsync(file.Database, command, cancellationToken).ConfigureAwait(false);
        }
    }
}
