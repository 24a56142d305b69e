using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>Loads the files of one migration, each in the way of its kind.</summary>
internal sealed class FileLoader(Instance member, MongoConnection primary, ServerTools tools, DumpedDatabases databases)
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

        var scripts = files.FindAll(file => file is { Kind: FileKind.Script, Number: "" });
        await ForEachAsync(files.Skip(dumped.Count).Except(scripts), file => LoadAsync(file, cancellationToken)).ConfigureAwait(false);
        if (scripts.Count == 0)
        {
            return;
        }

        // Nobody has chosen the place of these scripts, and one that begins by dropping its collections was meant to be first.
        var filled = await FindFilledAsync(files, cancellationToken).ConfigureAwait(false);
        await ForEachAsync(scripts, file => LoadAsync(file, cancellationToken)).ConfigureAwait(false);
        if (filled.Except(await FindFilledAsync(filled, cancellationToken).ConfigureAwait(false)).FirstOrDefault() is { } lost)
        {
            throw new MigrationException($"A script has removed all documents of {lost.Name}. {Script.OrderAdvice}");
        }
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

    /// <summary>Returns the files of documents whose collections are not empty.</summary>
    private async Task<List<MigrationFile>> FindFilledAsync(List<MigrationFile> files, CancellationToken cancellationToken)
    {
        var filled = new List<MigrationFile>();
        foreach (var file in files.Where(file => file.Kind is FileKind.Json or FileKind.Bson))
        {
            var count = new BsonDocument { { "count", file.Collection }, { "limit", 1 } };
            if ((await primary.RunAsync(databases.GetTarget(file.Source), count, cancellationToken).ConfigureAwait(false))["n"] > 0)
            {
                filled.Add(file);
            }
        }

        return filled;
    }

    private async Task LoadAsync(MigrationFile file, CancellationToken cancellationToken)
    {
        var database = databases.GetTarget(file.Source);
        switch (file.Kind)
        {
            case FileKind.Archive:
                await Archive.RestoreAsync(file, databases, primary, tools, cancellationToken).ConfigureAwait(false);
                break;
            case FileKind.Metadata:
                await CreateAsync(file, CollectionMetadata.Read(file).Options, cancellationToken).ConfigureAwait(false);
                break;
            case FileKind.Bson or FileKind.Json:
                await CreateAsync(file, options: [], cancellationToken).ConfigureAwait(false);
                await new DocumentLoader(primary, file, database).RunAsync(cancellationToken).ConfigureAwait(false);
                break;
            case FileKind.Script:
                await Script.RunAsync(file, database, tools, cancellationToken).ConfigureAwait(false);
                break;
            default:
                member.AddNote(new Note($"{file.Name} was not loaded, because it belongs to the dumped server rather than to its data"));
                break;
        }
    }

    /// <summary>Without options, an existing collection will do.</summary>
    private async Task CreateAsync(MigrationFile file, BsonDocument options, CancellationToken cancellationToken)
    {
        var database = databases.GetTarget(file.Source);
        var exists = await primary.HasCollectionAsync(database, file.Collection, cancellationToken).ConfigureAwait(false);
        if (options.ElementCount > 0 || !exists)
        {
            var command = new BsonDocument("create", file.Collection).AddRange(options).Set("writeConcern", new BsonDocument("w", 1));
            await primary.RunAsync(database, command, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task CreateIndexesAsync(MigrationFile file, CancellationToken cancellationToken)
    {
        if (CollectionMetadata.Read(file).Indexes is [_, ..] indexes)
        {
            var command = new BsonDocument { { "createIndexes", file.Collection }, { "indexes", new BsonArray(indexes) } };
            await primary.RunAsync(databases.GetTarget(file.Source), command, cancellationToken).ConfigureAwait(false);
        }
    }
}
