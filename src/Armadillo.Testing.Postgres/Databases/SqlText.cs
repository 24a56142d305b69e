using System.Security.Cryptography;
using System.Text;

namespace Armadillo.Testing.Postgres.Databases;

/// <summary>Writes values so that the server and its programs take them as text.</summary>
internal static class SqlText
{
    private const int ScramIterations = 4096;

    /// <summary>Quotes a string, whatever <c>standard_conforming_strings</c> is.</summary>
    public static string Literal(string text) =>
        $"E'{text.Replace("\\", @"\\", StringComparison.Ordinal).Replace("'", "''", StringComparison.Ordinal)}'";

    /// <summary>Quotes a value in a connection string of libpq.</summary>
    public static string QuoteForLibpq(string text) =>
        $"'{text.Replace("\\", @"\\", StringComparison.Ordinal).Replace("'", @"\'", StringComparison.Ordinal)}'";

    /// <summary>Returns the clause that sets a password. It has only the SCRAM verifier, because the server may log it.</summary>
    public static string PasswordClause(string password)
    {
        var salt = RandomNumberGenerator.GetBytes(16);
        var salted = Rfc2898DeriveBytes.Pbkdf2(
            password.Normalize(NormalizationForm.FormKC), salt, ScramIterations, HashAlgorithmName.SHA256, outputLength: 32);
        var storedKey = Convert.ToBase64String(SHA256.HashData(HMACSHA256.HashData(salted, "Client Key"u8)));
        var serverKey = Convert.ToBase64String(HMACSHA256.HashData(salted, "Server Key"u8));
        return $"PASSWORD 'SCRAM-SHA-256${ScramIterations}:{Convert.ToBase64String(salt)}${storedKey}:{serverKey}'";
    }
}
