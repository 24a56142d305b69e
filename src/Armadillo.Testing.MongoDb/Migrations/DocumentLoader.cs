using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Migrations;

/// <summary>A document as a file has it.</summary>
internal interface IFileDocument
{
    /// <summary>Its place in the file, for messages.</summary>
    string Position { get; }

    /// <summary>Its bytes or characters.</summary>
    int Length { get; }

    /// <exception cref="MigrationException">It is invalid.</exception>
    byte[] ToBson();
}

/// <summary>Inserts the documents of a file in their order. Only a few batches are in memory at a time.</summary>
internal sealed class DocumentLoader(MongoConnection primary, MigrationFile file, string database)
{
    /// <summary>Even with the shortest documents, a batch has fewer than the 100,000 that a command may have.</summary>
    private const int BatchLength = 160 * 1024;

    private static readonly int _batchesAhead = Math.Min(Environment.ProcessorCount, 8);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        IEnumerable<IFileDocument> documents = file.Kind == FileKind.Bson ? BsonDocuments.Read(file) : new JsonDocuments(file).Read();
        var pending = new Queue<Task<Batch>>();
        foreach (var batch in Split(documents))
        {
            pending.Enqueue(Task.Run(() => new Batch(batch, batch.ConvertAll(Convert)), cancellationToken));
            if (pending.Count > _batchesAhead)
            {
                await InsertAsync(await pending.Dequeue().ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
            }
        }

        foreach (var batch in pending)
        {
            await InsertAsync(await batch.ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
        }
    }

    private static IEnumerable<List<IFileDocument>> Split(IEnumerable<IFileDocument> documents)
    {
        var (batch, length) = (new List<IFileDocument>(), 0);
        foreach (var document in documents)
        {
            if (length + document.Length > BatchLength && batch.Count > 0)
            {
                yield return batch;
                (batch, length) = ([], 0);
            }

            batch.Add(document);
            length += document.Length;
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    private byte[] Convert(IFileDocument document) => document.ToBson() is { Length: <= BsonDocuments.MaxLength } bytes
        ? bytes
        : throw file.Fail(document.Position, "it is larger than the 16 MB that a document may have.");

    private async Task InsertAsync(Batch batch, CancellationToken cancellationToken)
    {
        var command = new BsonDocument
        {
            { "insert", file.Collection },
            { "documents", new BsonArray(batch.Bson.Select(bytes => new RawBsonDocument(bytes))) },
            { "writeConcern", new BsonDocument("w", 1) },

            // A dump may have documents that are older than their validator. The buckets of a time series refuse this option.
            { "bypassDocumentValidation", true, file.Kind == FileKind.Bson && !CollectionName.IsBuckets(file.Collection) },
        };
        var response = await primary.SendAsync(database, command, cancellationToken).ConfigureAwait(false);
        if (!response["ok"].ToBoolean())
        {
            throw file.Fail($"in or after {batch.Documents[0].Position}", $"{response["errmsg"]}");
        }

        if (response.GetValue("writeErrors", null)?[0] is BsonDocument error)
        {
            var details = error.GetValue("errInfo", null)?.AsBsonDocument.GetValue("details", null);
            throw file.Fail(batch.Documents[error["index"].ToInt32()].Position, $"{error["errmsg"]} {details}".TrimEnd());
        }
    }

    private sealed record Batch(List<IFileDocument> Documents, List<byte[]> Bson);
}
