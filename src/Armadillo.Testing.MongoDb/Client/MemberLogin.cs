using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Kits;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>
/// Logs in as members do, with the key of the replica set and SCRAM-SHA-256 (RFC 5802, RFC 7677). Unlike the login of a user, that works
/// before the set is formed, and whatever a test does to the users.
/// </summary>
internal static class MemberLogin
{
    private const string User = "__system";
    private const string Database = "local";

    /// <summary>Deriving the key takes milliseconds, and a member keeps its salt until it is restarted.</summary>
    private static readonly ConditionalWeakTable<IInstanceInfo, ClientKey> _clientKeys = [];

    public static string GetKeyPath(InstanceDirectories member) => Path.Combine(member.Root, "replica-set.key");

    /// <summary>Does nothing for a member without authentication.</summary>
    public static async Task RunAsync(MongoConnection connection, IInstanceInfo member, CancellationToken cancellationToken)
    {
        if (!File.Exists(GetKeyPath(member.Directories)))
        {
            return;
        }

        var clientFirst = $"n={User},r={RandomNumberGenerator.GetHexString(32)}";
        var start = new BsonDocument
        {
            { "saslStart", 1 },
            { "mechanism", "SCRAM-SHA-256" },
            { "options", new BsonDocument("skipEmptyExchange", true) },
            { "payload", Encoding.ASCII.GetBytes($"n,,{clientFirst}") },
        };
        var challenge = await connection.RunAsync(Database, start, cancellationToken).ConfigureAwait(false);
        var serverFirst = Encoding.ASCII.GetString(challenge["payload"].AsByteArray);
        var attributes = serverFirst.Split(',').ToDictionary(attribute => attribute[0], attribute => attribute[2..]);
        var clientKey = GetClientKey(member, attributes['s'], int.Parse(attributes['i'], CultureInfo.InvariantCulture));

        var clientFinal = $"c=biws,r={attributes['r']}";
        var conversation = Encoding.ASCII.GetBytes($"{clientFirst},{serverFirst},{clientFinal}");
        var signature = HMACSHA256.HashData(SHA256.HashData(clientKey), conversation);
        var proof = Convert.ToBase64String([.. clientKey.Zip(signature, (key, mask) => (byte)(key ^ mask))]);
        var end = new BsonDocument
        {
            { "saslContinue", 1 },
            { "conversationId", challenge["conversationId"] },
            { "payload", Encoding.ASCII.GetBytes($"{clientFinal},p={proof}") },
        };
        await connection.RunAsync(Database, end, cancellationToken).ConfigureAwait(false);
    }

    private static byte[] GetClientKey(IInstanceInfo member, string salt, int iterations)
    {
        if (!_clientKeys.TryGetValue(member, out var known) || known.Salt != salt)
        {
            var password = File.ReadAllBytes(GetKeyPath(member.Directories));
            var salted = Rfc2898DeriveBytes.Pbkdf2(
                password, Convert.FromBase64String(salt), iterations, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes);
            known = new ClientKey(salt, HMACSHA256.HashData(salted, "Client Key"u8));
            _clientKeys.AddOrUpdate(member, known);
        }

        return known.Bytes;
    }

    private sealed record ClientKey(string Salt, byte[] Bytes);
}
