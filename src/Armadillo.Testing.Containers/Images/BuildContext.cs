using System.Formats.Tar;
using System.IO.Enumeration;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Containers.Images;

/// <summary>
/// Packs the directory that an image is built from, without what <c>.dockerignore</c> excludes. A Dockerfile may have rules of its own, in
/// <c>Dockerfile.dockerignore</c> beside it.
/// </summary>
internal static class BuildContext
{
    private const string IgnoreFile = ".dockerignore";

    /// <summary>Name of a Dockerfile that is not a file of the context.</summary>
    private const string SeparateDockerfile = ".armadillo.dockerfile";

    /// <summary>Returns the archive, ready to be read. It deletes itself when it is closed.</summary>
    internal static Task<FileStream> PackAsync(ImageBuild build, CancellationToken cancellationToken) => TarEntries.PackAsync(async tar =>
    {
        var root = Path.GetFullPath(build.Directory);
        var dockerfile = GetDockerfileName(build);
        var ownRules = Path.GetFullPath(build.Dockerfile, root) + IgnoreFile;
        var rules = ReadRules(build.DockerfileContent is null && File.Exists(ownRules) ? ownRules : Path.Combine(root, IgnoreFile));
        if (dockerfile == SeparateDockerfile)
        {
            var content = build.DockerfileContent is { } text
                ? Encoding.UTF8.GetBytes(text)
                : await File.ReadAllBytesAsync(Path.GetFullPath(build.Dockerfile, root), cancellationToken).ConfigureAwait(false);
            var entry = new PaxTarEntry(TarEntryType.RegularFile, SeparateDockerfile) { DataStream = new MemoryStream(content) };
            await tar.WriteEntryAsync(entry, cancellationToken).ConfigureAwait(false);
        }

        foreach (var path in EnumerateEntries(root, dockerfile, rules))
        {
            var name = GetName(root, path);

            // The engine needs the Dockerfile even if the rules exclude it.
            if (name == dockerfile || name == IgnoreFile || !IsIgnored(rules, name))
            {
                await TarEntries.AddAsync(tar, path, name, cancellationToken).ConfigureAwait(false);
            }
        }
    });

    /// <summary>Symbolic links are packed as links and never followed. Ignored directories are skipped; they may be large or unreadable.</summary>
    private static FileSystemEnumerable<string> EnumerateEntries(string root, string dockerfile, IReadOnlyList<(Regex Pattern, bool Includes)> rules)
    {
        return new(root, static (ref entry) => entry.ToFullPath(), new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0, IgnoreInaccessible = false })
        {
            ShouldRecursePredicate = (ref entry) => (entry.Attributes & FileAttributes.ReparsePoint) == 0 && !CanSkip(GetName(root, entry.ToFullPath())),
        };

        // A rule with an exclamation mark may include something below an ignored directory.
        bool CanSkip(string name) => IsIgnored(rules, name) && !rules.Any(rule => rule.Includes) && !dockerfile.StartsWith(name + "/", StringComparison.Ordinal);
    }

    /// <summary>Returns the name of the Dockerfile in the archive.</summary>
    internal static string GetDockerfileName(ImageBuild build)
    {
        var root = Path.GetFullPath(build.Directory);
        var name = GetName(root, Path.GetFullPath(build.Dockerfile, root));
        return build.DockerfileContent is not null || name.StartsWith("../", StringComparison.Ordinal) ? SeparateDockerfile : name;
    }

    private static string GetName(string root, string path) => Path.GetRelativePath(root, path).Replace(Path.DirectorySeparatorChar, '/');

    /// <summary>The last matching rule decides; a rule with an exclamation mark includes the file again.</summary>
    internal static bool IsIgnored(IReadOnlyList<(Regex Pattern, bool Includes)> rules, string name) =>
        rules.LastOrDefault(rule => rule.Pattern.IsMatch(name)) is { Pattern: not null, Includes: false };

    internal static IReadOnlyList<(Regex Pattern, bool Includes)> ParseRules(IEnumerable<string> lines) =>
    [
        .. from line in lines.Select(line => line.Trim())
           where line.Length > 0 && line[0] != '#'
           let includes = line[0] == '!'
           select (ToRegex(Clean(line.TrimStart('!').Trim())), includes),
    ];

    private static string Clean(string pattern) => (pattern.StartsWith("./", StringComparison.Ordinal) ? pattern[2..] : pattern).Trim('/');

    /// <exception cref="InvalidDataException">The file has another encoding, so a rule might not exclude its files.</exception>
    private static IReadOnlyList<(Regex Pattern, bool Includes)> ReadRules(string file) =>
        File.Exists(file) ? ParseRules(TextFile.Read(file).Split('\r', '\n')) : [];

    /// <summary>One asterisk matches within a directory, two match across directories. Everything below a match matches too.</summary>
    private static Regex ToRegex(string pattern)
    {
        var text = new StringBuilder("^");
        for (var index = 0; index < pattern.Length; index++)
        {
            if (string.CompareOrdinal(pattern, index, "**/", 0, 3) == 0)
            {
                text.Append("(?:.*/)?");
                index += 2;
            }
            else if (string.CompareOrdinal(pattern, index, "**", 0, 2) == 0)
            {
                text.Append(".*");
                index++;
            }
            else if (pattern[index] == '[' && pattern.IndexOf(']', index + 1) is > 0 and var end)
            {
                text.Append(pattern, index, end + 1 - index);
                index = end;
            }
            else
            {
                text.Append(pattern[index] switch
                {
                    '*' => "[^/]*",
                    '?' => "[^/]",
                    var other => Regex.Escape(other.ToString()),
                });
            }
        }

        return new Regex(text.Append("(?:/.*)?$").ToString(), RegexOptions.CultureInvariant);
    }
}
