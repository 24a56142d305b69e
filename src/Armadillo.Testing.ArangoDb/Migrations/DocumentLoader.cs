using System.Buffers;
using System.Net.Http.Headers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Http;

namespace Armadillo.Testing.ArangoDb.Migrations;

/// <summary>Sends the documents of one file to their collection, in batches.</summary>
internal sealed class DocumentLoader : IDisposable
{
    private const int MaxBatchCount = 1000;
    private const int MaxBatchBytes = 4 * 1024 * 1024;
    private const int BadRequest = 400;
    private const int DocumentNotFound = 1202;
    private const int KeyUnexpected = 1222;
    private const int KeyWithShardKeys = 1466;

    private readonly FileStep _step;
    private readonly MigrationTarget _target;
    private readonly ArrayBufferWriter<byte> _batch = new();
    private readonly Utf8JsonWriter _writer;

    /// <summary>The line of each document of the batch, and where it is in the batch.</summary>
    private readonly List<(int Line, Range Bytes)> _items = [];
    private Operation _operation;
    private bool _hasForcedKeys;

    public DocumentLoader(FileStep step, MigrationTarget target)
    {
        _step = step;
        _target = target;
        _writer = new Utf8JsonWriter(_batch, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping });
    }

    private enum Operation
    {
        Insert,
        InsertOrReplace,
        Remove,
    }

    /// <summary>Whether an edge is a mistake, because the type of the collection was taken from a first document that is none.</summary>
    public bool RefusesEdges { get; init; }

    public static bool IsEdge(JsonElement document) =>
        document.ValueKind == JsonValueKind.Object && document.TryGetProperty("_from", out _) && document.TryGetProperty("_to", out _);

    /// <summary>Only the files of a dump have envelopes. Elsewhere, <c>type</c> and <c>data</c> are ordinary attributes.</summary>
    public static Envelope? FindEnvelope(FileStep step, JsonElement line) =>
        step.File.Kind == FileKind.DumpData ? DumpFormat.FindEnvelope(line) : null;

    /// <exception cref="MigrationException">The file cannot be read, or the server has refused a document.</exception>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        using var reader = new DocumentReader(_step.File);
        string? wrapper = null;
        for (var isFirst = true; reader.Read(); isFirst = false)
        {
            wrapper = isFirst ? FindWrapper(reader.Current) : null;
            var envelope = FindEnvelope(_step, reader.Current);
            var operation = envelope switch
            {
                null => Operation.Insert,
                { RemovedKey: null } => Operation.InsertOrReplace,
                _ => Operation.Remove,
            };
            if (operation != _operation || _items.Count == MaxBatchCount || _batch.WrittenCount > MaxBatchBytes)
            {
                await SendBatchAsync(cancellationToken).ConfigureAwait(false);
                _operation = operation;
            }

            Add(envelope, reader);
        }

        if (wrapper is not null)
        {
            throw new MigrationException(
                $"{_step.File.Name} is one document. To load those in '{wrapper}', keep only that array. "
                + "If it is meant as one document, give it a _key.");
        }

        await SendBatchAsync(cancellationToken).ConfigureAwait(false);
    }

    public void Dispose() => _writer.Dispose();

    /// <summary>Returns the name of the only attribute of an object such as <c>{ "books": [{ … }] }</c>; null for others.</summary>
    private static string? FindWrapper(JsonElement document) =>
        document.EnumerateObject().Take(2).ToList() is [{ Value.ValueKind: JsonValueKind.Array } only]
        && only.Value.EnumerateArray().Any(item => item.ValueKind == JsonValueKind.Object)
            ? only.Name
            : null;

    private void Add(Envelope? envelope, DocumentReader reader)
    {
        _batch.Write(_items.Count == 0 ? "["u8 : ","u8);
        var start = _batch.WrittenCount;
        _writer.Reset();
        _writer.WriteStartObject();
        try
        {
            if (envelope?.RemovedKey is { } key)
            {
                _writer.WriteString("_key", key);
            }
            else
            {
                WriteAttributes(envelope?.Document ?? reader.Current, reader.Line);
            }
        }
        catch (Exception e) when (e is InvalidOperationException or ArgumentException)
        {
            throw new MigrationException($"{Locate(reader.Line)}: a text of the document is not valid Unicode. {e.Message}", e);
        }

        _writer.WriteEndObject();
        _writer.Flush();
        _items.Add((reader.Line, start.._batch.WrittenCount));
    }

    private void WriteAttributes(JsonElement document, int line)
    {
        if (RefusesEdges && IsEdge(document))
        {
            throw new MigrationException(
                $"{Locate(line)}: this document has _from and _to, but the first one of the collection has not. "
                + $"Correct that, or set the type in {_step.Collection}.structure.json.");
        }

        foreach (var attribute in document.EnumerateObject())
        {
            if (attribute.NameEquals("_id"u8))
            {
                WriteKeyOfId(document, attribute.Value, line);
            }
            else if (!attribute.NameEquals("_rev"u8))
            {
                attribute.WriteTo(_writer);
            }
        }
    }

    /// <summary>The server ignores <c>_id</c>, so edges would miss a document that has only this.</summary>
    private void WriteKeyOfId(JsonElement document, JsonElement id, int line)
    {
        if (document.TryGetProperty("_key"u8, out _))
        {
            return;
        }

        if (id.ValueKind != JsonValueKind.String || id.GetString()!.Split('/') is not [var collection, var key])
        {
            throw new MigrationException($"{Locate(line)}: the server would ignore this _id, and choose a key. Name the attribute _key.");
        }

        if (collection != _step.Collection)
        {
            throw new MigrationException(
                $"{Locate(line)}: _id names the collection {collection}, but the file is loaded into {_step.Collection}. "
                + $"Rename the file, or write \"_key\": \"{key}\".");
        }

        _writer.WriteString("_key", key);
    }

    private async Task SendBatchAsync(CancellationToken cancellationToken)
    {
        if (_items.Count == 0)
        {
            return;
        }

        _batch.Write("]"u8);
        var response = await SendAsync(_batch.WrittenMemory, _step.IsDumped, cancellationToken).ConfigureAwait(false);
        if (response.Status == BadRequest && response.ErrorNumber is KeyUnexpected or KeyWithShardKeys)
        {
            // A coordinator may refuse the whole batch.
            response = await ForceKeysAsync(_items, cancellationToken).ConfigureAwait(false);
        }

        if (response.Status == BadRequest)
        {
            await FindRefusedDocumentAsync(cancellationToken).ConfigureAwait(false);
        }

        if (CheckResults(response, _items, mayRefuseKeys: true) is [_, ..] refused)
        {
            CheckResults(await ForceKeysAsync(refused, cancellationToken).ConfigureAwait(false), refused, mayRefuseKeys: false);
        }

        _items.Clear();
        _batch.ResetWrittenCount();
    }

    /// <summary>The server refuses a whole batch for a duplicate attribute or too many levels, and does not say where they are.</summary>
    private async Task FindRefusedDocumentAsync(CancellationToken cancellationToken)
    {
        foreach (var (line, bytes) in _items)
        {
            byte[] body = [(byte)'[', .. _batch.WrittenSpan[bytes], (byte)']'];
            var response = await SendAsync(body, _step.IsDumped || _hasForcedKeys, cancellationToken).ConfigureAwait(false);
            if (!response.IsSuccess)
            {
                throw _target.CreateException(Locate(line), response);
            }
        }
    }

    /// <summary>Each document of a batch has its own result, and the status says nothing about them.</summary>
    /// <returns>The documents that were refused because the collection generates all keys itself.</returns>
    private List<(int Line, Range Bytes)> CheckResults(ArangoResponse response, List<(int Line, Range Bytes)> items, bool mayRefuseKeys)
    {
        if (!response.IsSuccess)
        {
            throw _target.CreateException(Locate(items[0].Line), response);
        }

        var refused = new List<(int Line, Range Bytes)>();
        using var results = JsonDocument.Parse(response.Body);
        foreach (var (result, item) in results.RootElement.EnumerateArray().Zip(items))
        {
            if (!result.TryGetProperty("errorNum"u8, out var number))
            {
                continue;
            }

            if (mayRefuseKeys && number.GetInt32() is KeyUnexpected or KeyWithShardKeys)
            {
                refused.Add(item);
            }
            else if (!(_operation == Operation.Remove && number.GetInt32() == DocumentNotFound))
            {
                throw new MigrationException(
                    $"{Locate(item.Line)}: the collection {_step.Collection} refused the document: {result.GetProperty("errorMessage")} "
                    + $"(error {number})");
            }
        }

        return refused;
    }

    /// <summary>Stores documents like those of a dump, in a collection that takes no keys from clients.</summary>
    private async Task<ArangoResponse> ForceKeysAsync(List<(int Line, Range Bytes)> items, CancellationToken cancellationToken)
    {
        if (!_hasForcedKeys)
        {
            _hasForcedKeys = true;
            var route = ApiRoute.Of("collection", _step.Collection!, "properties");
            var rules = await _target.Database.Requests.SendOrThrowAsync(HttpMethod.Get, route, null, cancellationToken)
                .ConfigureAwait(false);
            if (rules["schema"] is not null || rules["computedValues"] is JsonArray { Count: > 0 })
            {
                throw new MigrationException(
                    $"{Locate(items[0].Line)}: the collection {_step.Collection} takes no _key, and keeping it would bypass the "
                    + "collection's schema and computed values. Remove _key and _id from the documents.");
            }

            _target.Report(Remark.Note($"{_step.File.Name} was loaded like a dump, because its collection takes no _key"));
        }

        var body = new ArrayBufferWriter<byte>();
        foreach (var (_, bytes) in items)
        {
            body.Write(body.WrittenCount == 0 ? "["u8 : ","u8);
            body.Write(_batch.WrittenSpan[bytes]);
        }

        body.Write("]"u8);
        return await SendAsync(body.WrittenMemory, restores: true, cancellationToken).ConfigureAwait(false);
    }

    private async Task<ArangoResponse> SendAsync(ReadOnlyMemory<byte> documents, bool restores, CancellationToken cancellationToken)
    {
        // As for arangorestore, isRestore keeps the keys where clients may not choose them, and does not compute values again.
        var isRestore = restores ? "true" : "false";
        var overwriteMode = _operation == Operation.InsertOrReplace ? "replace" : "conflict";
        var path = ApiRoute.Of("_api/document", _step.Collection!);
        using var content = new ReadOnlyMemoryContent(documents);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        var request = _operation == Operation.Remove
            ? _target.Database.SendContentAsync(HttpMethod.Delete, path, content, cancellationToken)
            : _target.Database.SendContentAsync(
                HttpMethod.Post, $"{path}?isRestore={isRestore}&overwriteMode={overwriteMode}", content, cancellationToken);
        return await request.ConfigureAwait(false);
    }

    private string Locate(int line) => MigrationException.Locate(_step.File.Name, line);
}
