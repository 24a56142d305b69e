using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>
/// Logs in with SCRAM-SHA-256 (RFC 5802, RFC 7677) on behalf of a client. The client cannot do that itself through a proxy that adds TLS,
/// because the exchange says whether its connection is encrypted.
/// </summary>
internal static class ScramLogin
{
    /// <summary>Responds to the server's request for SASL.</summary>
    /// <returns>The server's verdict: that the login has succeeded, or an error.</returns>
    public static async Task<WireMessage> RunAsync(Stream server, string password, CancellationToken cancellationToken)
    {
        // PostgreSQL takes the user from the startup message.
        var clientFirst = $"n=,r={RandomNumberGenerator.GetHexString(32)}";
        var initial = Encoding.ASCII.GetBytes($"n,,{clientFirst}");
        var challenge = await ExchangeAsync([.. "SCRAM-SHA-256\0"u8, .. WireMessage.ToBytes(initial.Length), .. initial])
            .ConfigureAwait(false);
        if (challenge.Type != 'R')
        {
            return challenge;
        }

        var serverFirst = challenge.Text[sizeof(int)..];
        var attributes = serverFirst.Split(',').ToDictionary(attribute => attribute[0], attribute => attribute[2..]);
        var salted = Rfc2898DeriveBytes.Pbkdf2(
            password.Normalize(NormalizationForm.FormKC),
            Convert.FromBase64String(attributes['s']),
            int.Parse(attributes['i'], CultureInfo.InvariantCulture),
            HashAlgorithmName.SHA256,
            outputLength: 32);
        var clientFinal = $"c=biws,r={attributes['r']}";
        var conversation = Encoding.ASCII.GetBytes($"{clientFirst},{serverFirst},{clientFinal}");
        var clientKey = HMACSHA256.HashData(salted, "Client Key"u8);
        var clientSignature = HMACSHA256.HashData(SHA256.HashData(clientKey), conversation);
        var proof = Convert.ToBase64String([.. clientKey.Zip(clientSignature, (key, signature) => (byte)(key ^ signature))]);
        var outcome = await ExchangeAsync(Encoding.ASCII.GetBytes($"{clientFinal},p={proof}")).ConfigureAwait(false);
        if (outcome.Type != 'R')
        {
            return outcome;
        }

        var serverSignature = HMACSHA256.HashData(HMACSHA256.HashData(salted, "Server Key"u8), conversation);
        if (outcome.Text[sizeof(int)..] != $"v={Convert.ToBase64String(serverSignature)}")
        {
            throw new IOException("The server could not prove that it knows the password.");
        }

        return await WireMessage.ReadAsync(server, isFirst: false, cancellationToken).ConfigureAwait(false);

        async Task<WireMessage> ExchangeAsync(byte[] body)
        {
            await new WireMessage('p', body).WriteAsync(server, cancellationToken).ConfigureAwait(false);
            return await WireMessage.ReadAsync(server, isFirst: false, cancellationToken).ConfigureAwait(false);
        }
    }
}
