using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Bundles;

/// <summary>
/// Hides secrets in what is passed on to others: the content of files that only one user may read, and what <see cref="SecretText"/> finds.
/// </summary>
internal sealed class SecretMask
{
    /// <summary>Size of a file that may hold secrets. Words shorter than twice the minimum are not masked, because they also occur in ordinary text.</summary>
    private const int MinFileLength = 8;
    private const int MaxFileLength = 4096;

    private readonly List<string> _secrets;

    /// <param name="directory">Directory of the topology, with its secret files.</param>
    public SecretMask(string directory) => _secrets = [.. FindSecrets(directory).Distinct(StringComparer.Ordinal).OrderByDescending(secret => secret.Length)];

    public string Apply(string text)
    {
        foreach (var secret in _secrets)
        {
            text = text.Replace(secret, SecretText.Mask, StringComparison.Ordinal);
        }

        return SecretText.Redact(text);
    }

    /// <summary>One that cannot be read was deleted meanwhile, or written by another user, whose secrets this one does not know.</summary>
    private static string? ReadSecret(string path) => FileErrors.ReadOr(null, () =>
        new FileInfo(path).Length is >= MinFileLength and <= MaxFileLength && PrivateFile.IsPrivate(path) ? File.ReadAllText(path) : null);

    private static IEnumerable<string> FindSecrets(string directory)
    {
        if (!Directory.Exists(directory))
        {
            // The topology has ended, and its files are deleted.
            return [];
        }

        // Some servers make all their data private, PostgreSQL even the file with its command line.
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2, IgnoreInaccessible = true };
        char[] separators = ['\n', '"', '\'', ' ', '=', ':'];
        return Directory.EnumerateFiles(directory, "*", options)
            .Where(path => Path.GetFileName(Path.GetDirectoryName(path)) != "data").Select(ReadSecret).OfType<string>()
            .SelectMany(secret => secret.Split(separators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
            .Where(word => word.Length >= MinFileLength * 2);
    }
}
