using System.Buffers.Binary;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Kits;
using MongoDB.Bson;
using MongoDB.Bson.IO;
using MongoDB.Bson.Serialization;
using MongoDB.Bson.Serialization.Serializers;

namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>
/// One connection to the own port of one member, with OP_MSG. The driver would not do: it shares its monitors and pools with the code under
/// test, retries, and notices a restart only at its next heartbeat.
/// </summary>
internal sealed class MongoConnection(TcpClient client, string name) : IDisposable
{
    public const string Admin = "admin";

    private const int OpMsg = 2013;
    private const int OpCodeOffset = 12;

    /// <summary>The header, the flags, and the kind of the only section.</summary>
    private const int PrefixLength = 21;

    private const int MaxMessageLength = 48_000_000;

    public string Name => name;

    /// <summary>Connects and logs in.</summary>
    public static async Task<MongoConnection> OpenAsync(IInstanceInfo member, CancellationToken cancellationToken)
    {
        var connection = await ConnectAsync(member, cancellationToken).ConfigureAwait(false);
        try
        {
            await MemberLogin.RunAsync(connection, member, cancellationToken).ConfigureAwait(false);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Runs a command that the server allows without a login, and so also while a failure point refuses logins.</summary>
    public static async Task<BsonDocument> RunWithoutLoginAsync(
        IInstanceInfo member, BsonDocument command, CancellationToken cancellationToken)
    {
        using var connection = await ConnectAsync(member, cancellationToken).ConfigureAwait(false);
        return await connection.RunAsync(Admin, command, cancellationToken).ConfigureAwait(false);
    }

    private static async Task<MongoConnection> ConnectAsync(IInstanceInfo member, CancellationToken cancellationToken)
    {
        var client = new TcpClient { NoDelay = true };
        try
        {
            await client.ConnectAsync(member.Endpoint!.DnsSafeHost, member.Endpoint.Port, cancellationToken).ConfigureAwait(false);
            return new MongoConnection(client, member.Name);
        }
        catch (Exception e)
        {
            client.Dispose();
            if (e is SocketException)
            {
                throw new IOException($"{member.Name} does not accept connections: {e.Message}", e);
            }

            throw;
        }
    }

    /// <summary>Runs one command of the database <c>admin</c> on a connection of its own.</summary>
    public static async Task<BsonDocument> RunAsync(IInstanceInfo member, BsonDocument command, CancellationToken cancellationToken)
    {
        using var connection = await OpenAsync(member, cancellationToken).ConfigureAwait(false);
        return await connection.RunAsync(Admin, command, cancellationToken).ConfigureAwait(false);
    }

    /// <exception cref="InvalidOperationException">The server refused it; the message contains its error.</exception>
    /// <exception cref="IOException">The connection broke.</exception>
    public async Task<BsonDocument> RunAsync(string database, BsonDocument command, CancellationToken cancellationToken)
    {
        var response = await SendAsync(database, command, cancellationToken).ConfigureAwait(false);
        var error = !response["ok"].ToBoolean() ? response
            : response.GetValue("writeErrors", null)?[0] ?? response.GetValue("writeConcernError", null);
        return error is null
            ? response
            : throw new InvalidOperationException($"{name} refused {command.GetElement(0).Name}: {error["errmsg"]} (code {error["code"]})");
    }

    /// <summary>Returns the response to a command, also if that is an error.</summary>
    /// <exception cref="IOException">The connection broke.</exception>
    public async Task<BsonDocument> SendAsync(string database, BsonDocument command, CancellationToken cancellationToken)
    {
        var stream = client.GetStream();
        await stream.WriteAsync(Compose(database, command), cancellationToken).ConfigureAwait(false);
        var prefix = new byte[PrefixLength];
        await stream.ReadExactlyAsync(prefix, cancellationToken).ConfigureAwait(false);
        var body = BinaryPrimitives.ReadInt32LittleEndian(prefix) is > PrefixLength and <= MaxMessageLength and var length
            ? new byte[length - PrefixLength]
            : throw new IOException($"{name} does not speak the protocol of MongoDB without TLS.");
        await stream.ReadExactlyAsync(body, cancellationToken).ConfigureAwait(false);
        using var reader = new BsonBinaryReader(new MemoryStream(body));
        return BsonDocumentSerializer.Instance.Deserialize(BsonDeserializationContext.CreateRoot(reader));
    }

    /// <summary>Runs a command that opens a cursor, and reads all its documents.</summary>
    public async Task<List<BsonDocument>> ReadAsync(string database, BsonDocument command, CancellationToken cancellationToken) =>
        await StreamAsync(database, command, cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false);

    /// <summary>Runs a command that opens a cursor, and returns its documents batch by batch. Its <c>batchSize</c> holds for all.</summary>
    public async IAsyncEnumerable<BsonDocument> StreamAsync(
        string database, BsonDocument command, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = command;
        while (true)
        {
            var cursor = (await RunAsync(database, request, cancellationToken).ConfigureAwait(false))["cursor"];
            foreach (var document in cursor[ReferenceEquals(request, command) ? "firstBatch" : "nextBatch"].AsBsonArray)
            {
                yield return document.AsBsonDocument;
            }

            if (cursor["id"].ToInt64() == 0)
            {
                yield break;
            }

            request = new BsonDocument { { "getMore", cursor["id"] }, { "collection", cursor["ns"].AsString[(database.Length + 1)..] } }
                .AddRange(command.Where(field => field.Name == "batchSize"));
        }
    }

    public async Task<bool> HasCollectionAsync(string database, string collection, CancellationToken cancellationToken)
    {
        var command = new BsonDocument { { "listCollections", 1 }, { "filter", new BsonDocument("name", collection) } };
        return await StreamAsync(database, command, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the databases except <c>local</c>, which each member has for itself.</summary>
    public async Task<List<string>> ListDatabasesAsync(CancellationToken cancellationToken)
    {
        var response = await RunAsync(Admin, new() { { "listDatabases", 1 }, { "nameOnly", true } }, cancellationToken)
            .ConfigureAwait(false);
        return [.. response["databases"].AsBsonArray.Select(database => database["name"].AsString).Where(database => database != "local")];
    }

    public void Dispose() => client.Dispose();

    /// <summary>Unlike <c>Equals</c> of documents, bytes tell 1 from 1.0.</summary>
    public static byte[] Serialize(BsonDocument document)
    {
        using var bytes = new MemoryStream();
        using var writer = new BsonBinaryWriter(bytes);
        BsonDocumentSerializer.Instance.Serialize(BsonSerializationContext.CreateRoot(writer), document);
        return bytes.ToArray();
    }

    private static byte[] Compose(string database, BsonDocument command)
    {
        byte[] message = [.. new byte[PrefixLength], .. Serialize(new BsonDocument(command.Elements).Add("$db", database))];
        BinaryPrimitives.WriteInt32LittleEndian(message, message.Length);
        BinaryPrimitives.WriteInt32LittleEndian(message.AsSpan(OpCodeOffset), OpMsg);
        return message;
    }
}
