using System.Collections.Immutable;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Agency.Store;

namespace Armadillo.ArangodEmulator.Agency.Raft;

/// <summary>One entry of the replicated log. The request stays as the bytes that came in.</summary>
internal sealed class LogEntry(long index, long term, string clientId, long epochMillis, byte[] request)
{
    private const int MinCompressedLength = 512;

    private Clause[]? _operations;
    private volatile StoredRequest _request = new(request, OriginalLength: null);

    public long Index { get; } = index;

    public long Term { get; } = term;

    public string ClientId { get; } = clientId;

    public long EpochMillis { get; } = epochMillis;

    public byte[] Request => _request.Read();

    public ImmutableArray<Clause> Operations
    {
        get => ImmutableCollectionsMarshal.AsImmutableArray(_operations ?? Parse(Request));
        init => _operations = [.. value];
    }

    /// <summary>Keeps the request to the letter: the order of its members may decide what it does.</summary>
    public static LogEntry From(JsonElement element) => new(
        element.GetProperty("index").GetInt64(),
        element.GetProperty("term").GetInt64(),
        element.TryGetProperty("clientId", out var client) ? client.GetString()! : "",
        element.TryGetProperty("epoch_millis", out var millis) ? millis.GetInt64() : 0,
        JsonMarshal.GetRawUtf8Value(element.GetProperty("query")).ToArray());

    /// <summary>Drops the parsed form, which takes several times the memory of the request. The log keeps 50,000 entries.</summary>
    public void ForgetOperations() => _operations = null;

    /// <summary>Shrinks an entry that only a dump or a lagging follower will read again.</summary>
    public void Compress()
    {
        if (_request is not { OriginalLength: null, Bytes: { Length: >= MinCompressedLength } bytes })
        {
            return;
        }

        using var compressed = new MemoryStream();
        using (var deflate = new DeflateStream(compressed, CompressionLevel.Fastest))
        {
            deflate.Write(bytes);
        }

        _request = new StoredRequest(compressed.ToArray(), bytes.Length);
    }

    public JsonObject ToJson() => new()
    {
        ["index"] = Index,
        ["term"] = Term,
        ["query"] = JsonNode.Parse(Request),
        ["clientId"] = ClientId,
        ["epoch_millis"] = EpochMillis,
    };

    private static Clause[] Parse(byte[] request)
    {
        using var document = JsonDocument.Parse(request);
        return [.. Clause.ListFrom(document.RootElement)];
    }

    /// <param name="Bytes">The request.</param>
    /// <param name="OriginalLength">Null unless the bytes are compressed.</param>
    private sealed record StoredRequest(byte[] Bytes, int? OriginalLength)
    {
        public byte[] Read()
        {
            if (OriginalLength is not { } length)
            {
                return Bytes;
            }

            var original = new byte[length];
            using var deflate = new DeflateStream(new MemoryStream(Bytes), CompressionMode.Decompress);
            deflate.ReadExactly(original);
            return original;
        }
    }
}
