using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Kits;
using Jose;

namespace Armadillo.Testing.ArangoDb.Authentication;

/// <summary>The JWT secret that the servers of one topology share, and the superuser token signed with it.</summary>
/// <param name="isEnabled">Whether the servers need credentials.</param>
/// <param name="secretFile">File with the user's own secret; null for a random one in the topology's directory.</param>
/// <param name="isRotatable">Whether the servers read a folder, so that the secret can change while they run.</param>
internal sealed class TopologySecrets(bool isEnabled, string? secretFile, bool isRotatable = false)
{
    /// <summary>arangod refuses longer secrets for HS256.</summary>
    private const int MaxSecretLength = 64;

    /// <summary>arangod takes exactly so many bytes.</summary>
    private const int EncryptionKeyLength = 32;

    /// <summary>arangod signs with the first file of the folder by name.</summary>
    private const string ActiveFileName = "1-active";
    private const string PassiveFileName = "2-passive";
    private const string PasswordFile = "password";

    /// <summary>The token of a running deployment; null for servers that this library starts.</summary>
    public string? DeploymentToken { get; init; }

    /// <summary>Whether a random key for encryption at rest is created.</summary>
    public bool HasEncryptionKey { get; init; }

    /// <summary>Begins the names of the files, because a system may have several topologies; null for one without a name.</summary>
    public string? TopologyName { get; init; }

    private readonly ConcurrentDictionary<string, string> _tokens = new(StringComparer.Ordinal);

    /// <summary>The file with the superuser token, for people and scripts. Written only if this library generated the secret.</summary>
    public string GetTokenPath(string topologyDirectory) => GetPath(topologyDirectory, "superuser.jwt");

    /// <summary>Returns the path of the secret that the servers sign with.</summary>
    public string GetSecretPath(string topologyDirectory) =>
        secretFile is not null ? Path.GetFullPath(secretFile)
        : isRotatable ? Path.Combine(GetFolderPath(topologyDirectory), ActiveFileName)
        : GetPath(topologyDirectory, "jwt-secret");

    /// <summary>The file with the key for encryption at rest.</summary>
    public string GetEncryptionKeyPath(string topologyDirectory) => GetPath(topologyDirectory, "encryption-key");

    /// <summary>Returns the password of a user whose spec sets none; empty without authentication.</summary>
    public string GetRandomPassword(string topologyDirectory) =>
        isEnabled ? File.ReadAllText(GetPath(topologyDirectory, PasswordFile)) : "";

    /// <summary>The startup option that names the secret.</summary>
    public (string Name, string Value) GetStartupOption(string topologyDirectory) =>
        isRotatable ? ("server.jwt-secret-folder", GetFolderPath(topologyDirectory)) : ("server.jwt-secret-keyfile", GetSecretPath(topologyDirectory));

    /// <summary>Adds a passive secret: the servers accept its tokens, but do not sign with it.</summary>
    public Task AddPassiveSecretAsync(string topologyDirectory, string secret, CancellationToken cancellationToken) =>
        SecretFile.WriteAsync(Path.Combine(GetFolderPath(topologyDirectory), PassiveFileName), secret, cancellationToken);

    /// <summary>Returns the secret that the servers sign with.</summary>
    public string ReadSecret(string topologyDirectory) => Trim(TextFile.Read(GetSecretPath(topologyDirectory)));

    /// <summary>Swaps the two secrets: the passive one becomes active, and the active one passive.</summary>
    public async Task SwapSecretsAsync(string topologyDirectory, CancellationToken cancellationToken)
    {
        var (activePath, passivePath) = (Path.Combine(GetFolderPath(topologyDirectory), ActiveFileName), Path.Combine(GetFolderPath(topologyDirectory), PassiveFileName));
        File.Move(activePath, $"{activePath}.tmp");
        File.Move(passivePath, activePath);
        File.Move($"{activePath}.tmp", passivePath);
        var secret = Trim(await File.ReadAllTextAsync(activePath, cancellationToken).ConfigureAwait(false));
        await SecretFile.WriteAsync(GetTokenPath(topologyDirectory), CreateToken(secret), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Removes the passive secret.</summary>
    public void RemovePassiveSecret(string topologyDirectory) => File.Delete(Path.Combine(GetFolderPath(topologyDirectory), PassiveFileName));

    /// <summary>
    /// Signs a token that has all rights on every server: HS256, issuer <c>arangodb</c>, a server id and no user name (arangod 3.12).
    /// </summary>
    /// <param name="secret">The secret.</param>
    /// <param name="expires">When it expires. Default: never.</param>
    public static string CreateToken(string secret, DateTimeOffset? expires = null)
    {
        var claims = new Dictionary<string, object> { ["server_id"] = "none", ["iss"] = "arangodb" };
        if (expires is { } time)
        {
            claims["exp"] = time.ToUnixTimeSeconds();
        }

        return JWT.Encode(claims, Encoding.UTF8.GetBytes(secret), JwsAlgorithm.HS256, new Dictionary<string, object> { ["typ"] = "JWT" });
    }

    /// <summary>Signs a token with the claims that <c>/_open/auth</c> gives to a user.</summary>
    public string CreateUserToken(string topologyDirectory, string user, DateTimeOffset now, TimeSpan lifetime)
    {
        var expires = (now + lifetime).ToUnixTimeSeconds() + (lifetime > TimeSpan.Zero ? 1 : -1);
        var claims = new Dictionary<string, object>
        {
            ["preferred_username"] = user,
            ["iss"] = "arangodb",
            ["iat"] = Math.Min(now.ToUnixTimeSeconds(), expires),
            ["exp"] = expires,
        };
        var secret = Encoding.UTF8.GetBytes(Trim(TextFile.Read(GetSecretPath(topologyDirectory))));
        return JWT.Encode(claims, secret, JwsAlgorithm.HS256, new Dictionary<string, object> { ["typ"] = "JWT" });
    }

    public static string CreatePassword() => RandomNumberGenerator.GetHexString(32, lowercase: true);

    /// <summary>Returns the superuser token of one topology; null without authentication. Random secrets differ between topologies.</summary>
    public string? GetToken(string topologyDirectory) =>
        DeploymentToken ?? (isEnabled
            ? _tokens.GetOrAdd(ReadSecret(topologyDirectory), static secret => CreateToken(secret))
            : null);

    /// <inheritdoc cref="GetToken(string)"/>
    public string? GetToken(ConditionContext context) => GetToken(Path.GetDirectoryName(context.Instances[0].Directories.Root)!);

    /// <summary>Creates the random password. Checks the user's secret, or creates a random one.</summary>
    public async Task PrepareAsync(string topologyDirectory, CancellationToken cancellationToken)
    {
        if (HasEncryptionKey)
        {
            var key = RandomNumberGenerator.GetHexString(EncryptionKeyLength);
            await SecretFile.WriteAsync(GetEncryptionKeyPath(topologyDirectory), key, cancellationToken).ConfigureAwait(false);
        }

        if (!isEnabled)
        {
            return;
        }

        await SecretFile.WriteAsync(GetPath(topologyDirectory, PasswordFile), CreatePassword(), cancellationToken).ConfigureAwait(false);
        if (secretFile is not null)
        {
            // A token signed with the user's own secret is not written: a kept directory must not contain it.
            ValidateSecretFile(secretFile);
            if (!File.ReadAllBytes(secretFile).AsSpan().SequenceEqual(Encoding.UTF8.GetBytes(TextFile.Read(secretFile))))
            {
                throw new SpecException("ArangoDB", [
                    $"JwtSecretFile '{secretFile}' has a byte order mark, which arangod would take for a part of the secret. "
                    + "Save the file as UTF-8 without one."]);
            }

            return;
        }

        var secret = CreateSecret();
        Directory.CreateDirectory(Path.GetDirectoryName(GetSecretPath(topologyDirectory))!);
        await SecretFile.WriteAsync(GetSecretPath(topologyDirectory), secret, cancellationToken).ConfigureAwait(false);
        await SecretFile.WriteAsync(GetTokenPath(topologyDirectory), CreateToken(secret), cancellationToken).ConfigureAwait(false);
    }

    private string GetFolderPath(string topologyDirectory) => GetPath(topologyDirectory, "jwt-secrets");

    private string GetPath(string topologyDirectory, string file) =>
        Path.Combine(topologyDirectory, TopologyName is null ? file : $"{TopologyName}-{file}");

    public static string CreateSecret() => RandomNumberGenerator.GetHexString(MaxSecretLength, lowercase: true);

    public static void ValidateSecretFile(string path)
    {
        if (!File.Exists(path))
        {
            throw new SpecException("ArangoDB", [$"JwtSecretFile is '{path}', which does not exist. Set it to an existing file, or remove it."]);
        }

        string secret;
        try
        {
            secret = Trim(TextFile.Read(path));
        }
        catch (InvalidDataException e)
        {
            throw new SpecException("ArangoDB", [$"JwtSecretFile cannot be read: {e.Message}"], e);
        }

        if (Encoding.UTF8.GetByteCount(secret) is var length and not (> 0 and <= MaxSecretLength))
        {
            throw new SpecException("ArangoDB", [$"JwtSecretFile '{path}' contains {length} bytes; a secret has 1 to {MaxSecretLength}."]);
        }
    }

    /// <summary>arangod trims the same characters.</summary>
    private static string Trim(string secret) => secret.Trim(' ', '\t', '\r', '\n');
}
