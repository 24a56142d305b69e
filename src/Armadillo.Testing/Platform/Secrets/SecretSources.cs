using System.IO.Enumeration;
using System.Text.RegularExpressions;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Secrets;

/// <summary>Finds the values of secrets in what a server is given.</summary>
internal static partial class SecretSources
{
    /// <summary>The shorter words of a private file are its keywords and names.</summary>
    public const int MinWordLength = 16;

    /// <summary>The characters between the words of a private file.</summary>
    public const string WordSeparators = "\n\"' =:";

    private const int MaxFileLength = 4096;

    private static readonly char[] _wordSeparators = WordSeparators.ToCharArray();

    /// <summary>The values of switches such as <c>ALLOW_EMPTY_PASSWORD</c>.</summary>
    private static readonly string[] _switchValues = ["true", "false", "none", "null"];

    /// <summary>In a shell, these name working directories.</summary>
    private static readonly string[] _directoryVariables = ["PWD", "OLDPWD"];

    /// <summary>Finds <c>--password=VALUE</c>, <c>--password VALUE</c>, and passwords within URLs and connection strings.</summary>
    public static IEnumerable<string> FindInArguments(IReadOnlyList<string> arguments)
    {
        var options = new List<KeyValuePair<string, string>>();
        foreach (var (index, argument) in arguments.Index())
        {
            if (argument.Split('=', 2) is [var name, var value] && OptionName().IsMatch(name))
            {
                options.Add(new(name, value));
            }
            else if (argument.StartsWith('-') && OptionName().IsMatch(argument) && index + 1 < arguments.Count
                && !arguments[index + 1].StartsWith('-'))
            {
                options.Add(new(argument, arguments[index + 1]));
            }
        }

        return FindByName(options).Concat(arguments.SelectMany(SecretText.FindPasswords));
    }

    /// <summary>Finds the values with names such as <c>PGPASSWORD</c>, and passwords within URLs and connection strings.</summary>
    public static IEnumerable<string> FindInNamedValues(IEnumerable<KeyValuePair<string, string>> namedValues)
    {
        var all = namedValues.ToList();
        return FindByName(all).Concat(all.SelectMany(named => SecretText.FindPasswords(named.Value)));
    }

    /// <summary>Finds the long words of the small files that only one user may read.</summary>
    /// <param name="directory">Directory of a topology. It may have been deleted.</param>
    public static IReadOnlyList<string> FindInFiles(string directory) => FileErrors.ReadOr<IReadOnlyList<string>>([], () =>
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, MaxRecursionDepth = 2, IgnoreInaccessible = true };
        var files = new FileSystemEnumerable<string>(directory, static (ref entry) => entry.ToFullPath(), options)
        {
            ShouldIncludePredicate = static (ref entry) => !entry.IsDirectory && !IsSkipped(Path.GetFileName(entry.Directory)),

            // An instance may have such a name too, and the directories below its own are searched.
            ShouldRecursePredicate = static (ref entry) =>
                !IsSkipped(entry.FileName) || entry.Directory.Length == entry.RootDirectory.Length,
        };
        return
        [
            .. files.Select(ReadPrivateFile).OfType<string>()
                .SelectMany(text => text.Split(_wordSeparators, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
                .Where(word => word.Length >= MinWordLength),
        ];
    });

    /// <summary>Some servers make all their data private, PostgreSQL even its command line. A strict umask does that to logs.</summary>
    private static bool IsSkipped(ReadOnlySpan<char> directory) => directory is "data" or "log";

    private static IEnumerable<string> FindByName(IEnumerable<KeyValuePair<string, string>> namedValues) => namedValues
        .Where(named => SecretNames.IsSecret(named.Key) && !_directoryVariables.Contains(named.Key))
        .Where(named => !_switchValues.Contains(named.Value, StringComparer.OrdinalIgnoreCase))
        .Select(named => named.Value);

    /// <summary>One that cannot be read was deleted meanwhile, or written by another user, whose secrets this one does not know.</summary>
    private static string? ReadPrivateFile(string path) => FileErrors.ReadOr(null, () =>
        new FileInfo(path).Length is >= MinWordLength and <= MaxFileLength && PrivateFile.IsPrivate(path) ? File.ReadAllText(path) : null);

    /// <summary>Leaves out switches such as <c>--no-password</c>, after which another argument follows.</summary>
    [GeneratedRegex(@"^(?!--(no|skip|ask)-)[\w.:-]+$", RegexOptions.ExplicitCapture)]
    private static partial Regex OptionName();
}
