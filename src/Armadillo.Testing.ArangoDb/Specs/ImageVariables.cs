namespace Armadillo.Testing.ArangoDb.Specs;

/// <summary>
/// The environment variables that the entry point of the official image reads. The kit starts arangod without it. Source:
/// https://github.com/arangodb/arangodb-docker
/// </summary>
internal static class ImageVariables
{
    public const string RootPassword = "ARANGO_ROOT_PASSWORD";

    private const string NoAuthentication = "ARANGO_NO_AUTH";

    /// <summary>The variables that have no effect, each with what to set instead.</summary>
    private static readonly Dictionary<string, string> _replacements = new(StringComparer.Ordinal)
    {
        ["ARANGO_ROOT_PASSWORD_FILE"] = nameof(ArangoSpec.Password),
        ["ARANGO_ENCRYPTION_KEYFILE"] = nameof(ArangoSpec.EncryptionKeyFile),
        [NoAuthentication] = $"{nameof(ArangoSpec.Authentication)} = false",
    };

    /// <summary>Returns whether the variables turn authentication off. A spec that asks for a secret needs it.</summary>
    public static bool DisableAuthentication(ArangoSpec spec) =>
        spec.Environment.GetValueOrDefault(NoAuthentication) is { Length: > 0 }
        && spec is { JwtSecretFile: null, RotatableJwtSecret: false, Template: null, Arangod.Address: null };

    public static IEnumerable<string> FindProblems(ArangoSpec spec) =>
        from variable in spec.Environment.Keys.Intersect(_replacements.Keys)
        where variable != NoAuthentication || spec.Authentication
        select $"{variable} has no effect, because the image's entry point is bypassed. "
            + $"Remove it from Environment, and set {_replacements[variable]} in the spec.";
}
