using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Redis.Specs;

/// <summary>
/// The <c>redis.conf</c> files that a spec includes. The server gets copies without the directives that tie a file to a deployment.
/// Overriding them is not enough: the server enters a <c>dir</c> and opens a <c>logfile</c> as soon as it reads the line.
/// </summary>
internal sealed class IncludedFiles
{
    public const string Option = "--include";

    private const int MaxDepth = 16;

    private static readonly HashSet<string> _omitted = new(StringComparer.OrdinalIgnoreCase)
    {
        "port", "tls-port", "bind", "unixsocket", "dir", "daemonize", "supervised", "pidfile", "logfile", "loglevel", "syslog-enabled",
        "requirepass", "replicaof", "slaveof", "masterauth", "masteruser", "replica-announce-ip", "replica-announce-port",
    };

    /// <summary>The lines of each copy, by the path in the spec.</summary>
    private readonly OrderedDictionary<string, List<string>> _copies = [];

    /// <exception cref="SpecException">A file cannot be read.</exception>
    public IncludedFiles(IReadOnlyList<string> arguments)
    {
        foreach (var index in FindPaths(arguments))
        {
            // Any other file is in the image, or has a placeholder in its path.
            if (Find(arguments[index]) is [_, ..] files)
            {
                _copies[arguments[index]] = [.. files.SelectMany(file => Read(file, depth: 0))];
            }
        }
    }

    public IEnumerable<string> Lines => _copies.Values.SelectMany(lines => lines);

    /// <summary>Returns the position after the last included file, from where arguments override all files.</summary>
    public static int FindEnd(IReadOnlyList<string> arguments) => FindPaths(arguments).LastOrDefault(-1) + 1;

    /// <summary>Replaces the paths of the files with those of their copies.</summary>
    public void UseCopies(List<string> arguments, PlanContext plan)
    {
        foreach (var index in FindPaths(arguments).Where(index => _copies.ContainsKey(arguments[index])))
        {
            arguments[index] = GetCopyPath(plan, arguments[index]);
        }
    }

    public async Task WriteCopiesAsync(PlanContext plan, CancellationToken cancellationToken)
    {
        foreach (var (path, lines) in _copies)
        {
            await SecretFile.WriteAsync(GetCopyPath(plan, path), $"{string.Join('\n', lines)}\n", cancellationToken).ConfigureAwait(false);
        }
    }

    private static IEnumerable<int> FindPaths(IReadOnlyList<string> arguments) => Enumerable.Range(0, arguments.Count)
        .Where(index => index > 0 && arguments[index - 1].Equals(Option, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the files of this machine that a path names. Its last part may have wildcards.</summary>
    private static List<string> Find(string path)
    {
        var fullPath = Path.Combine(AppContext.BaseDirectory, path);
        var directory = Path.GetDirectoryName(fullPath);
        return Directory.Exists(directory)
            ? [.. Directory.GetFiles(directory, Path.GetFileName(fullPath)).Order(StringComparer.Ordinal)]
            : [];
    }

    private static List<string> Read(string path, int depth)
    {
        var lines = new List<string>();
        foreach (var line in ReadText(path, depth).Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var words = line.Split([' ', '\t'], 2, StringSplitOptions.TrimEntries);
            var directive = words[0].Trim('"', '\'');
            if (directive.Equals("include", StringComparison.OrdinalIgnoreCase) && Find(words[^1].Trim('"', '\'')) is [_, ..] files)
            {
                lines.AddRange(files.SelectMany(file => Read(file, depth + 1)));
            }
            else if (!_omitted.Contains(directive) && line[0] != '#')
            {
                lines.Add(line);
            }
        }

        return lines;
    }

    private static string ReadText(string path, int depth)
    {
        try
        {
            return depth < MaxDepth ? TextFile.Read(path) : throw new InvalidDataException("it includes itself.");
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            throw new SpecException("Redis", [$"The included file '{path}' cannot be read: {e.Message}"], e);
        }
    }

    /// <summary>A copy may have passwords. It is below the directory whose files have all their words hidden in reports.</summary>
    private string GetCopyPath(PlanContext plan, string path) =>
        SecretFile.GetUserSecretPath(plan, Path.Combine("included", $"{_copies.IndexOf(path) + 1}.conf"));
}
