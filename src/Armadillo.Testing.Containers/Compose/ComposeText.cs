using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Containers.Compose;

/// <summary>Reads the files of a project, and the variables, durations and amounts in them.</summary>
internal static partial class ComposeText
{
    private static readonly Dictionary<string, double> _millisecondsPerUnit = new(StringComparer.Ordinal)
    {
        ["ns"] = 0.000001,
        ["us"] = 0.001,
        ["µs"] = 0.001,
        ["ms"] = 1,
        ["s"] = 1000,
        ["m"] = 60_000,
        ["h"] = 3_600_000,
        ["d"] = 86_400_000,
        ["w"] = 604_800_000,
    };

    /// <summary>Returns the text of a file in an encoding that <see cref="TextFile"/> accepts.</summary>
    /// <exception cref="SpecException">It cannot be read, or has another encoding.</exception>
    internal static string ReadFile(string file)
    {
        try
        {
            return TextFile.Read(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new SpecException("Compose", [e.Message], e);
        }
    }

    /// <summary>Returns an absolute path. The home directory may be written as <c>~</c>.</summary>
    internal static string GetFullPath(string path, string directory) =>
        Path.GetFullPath(path is "~" || path.StartsWith("~/", StringComparison.Ordinal) ? Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) + path[1..] : path, directory);

    /// <summary>Replaces <c>$NAME</c>, <c>${NAME}</c> and the forms with a default, a replacement or an error. <c>$$</c> becomes a dollar sign.</summary>
    /// <exception cref="FormatException">A variable is required and not set, or what is in the braces is none.</exception>
    internal static string Interpolate(string text, Func<string, string?> getVariable)
    {
        var result = new StringBuilder();
        for (var position = 0; position < text.Length;)
        {
            var dollar = text.IndexOf('$', position);
            if (dollar < 0 || dollar == text.Length - 1)
            {
                return result.Append(text, position, text.Length - position).ToString();
            }

            result.Append(text, position, dollar - position);
            if (text[dollar + 1] == '{')
            {
                var end = FindClosingBrace(text, dollar + 1);
                result.Append(Evaluate(text[(dollar + 2)..end], getVariable));
                position = end + 1;
            }
            else if (Name().Match(text, dollar + 1) is { Success: true } name)
            {
                result.Append(getVariable(name.Value));
                position = dollar + 1 + name.Length;
            }
            else
            {
                result.Append('$');
                position = dollar + (text[dollar + 1] == '$' ? 2 : 1);
            }
        }

        return result.ToString();
    }

    /// <summary>Returns the name for a built image. Contains a hash of the directory, so that two checkouts do not replace each other's image.</summary>
    internal static string CreateImageName(string project, string service, string directory) =>
        $"{NotInImageName().Replace($"{project}-{service}".ToLowerInvariant(), "-").Trim('-')}-{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(directory)))[..8]}";

    /// <exception cref="FormatException">The text is not a duration such as <c>1m30s</c>.</exception>
    internal static TimeSpan ParseDuration(string text)
    {
        var match = Duration().Match(text);
        return match.Success
            ? TimeSpan.FromMilliseconds(match.Groups["number"].Captures.Zip(match.Groups["unit"].Captures, (number, unit) => double.Parse(number.Value, CultureInfo.InvariantCulture) * _millisecondsPerUnit[unit.Value]).Sum())
            : text == "0" ? TimeSpan.Zero
            : throw new FormatException($"'{text}' is not a duration such as 10s or 1m30s");
    }

    /// <exception cref="FormatException">The text is not an amount of memory such as <c>512m</c>.</exception>
    internal static long ParseBytes(string text)
    {
        var match = Bytes().Match(text);
        return match.Success
            ? (long)(double.Parse(match.Groups["number"].Value, CultureInfo.InvariantCulture) * (1L << (10 * " kmgtp".IndexOf((match.Groups["unit"].Value + " ").ToLowerInvariant()[0], StringComparison.Ordinal))))
            : throw new FormatException($"'{text}' is not an amount of memory such as 512m or 2g");
    }

    /// <summary>Replaces what a backslash escapes in the double quotes of a file of variables.</summary>
    internal static string UnescapeVariableValue(string text) => EscapedInValue().Replace(text, static escaped => escaped.Value[1] switch
    {
        'n' => "\n",
        'r' => "\r",
        't' => "\t",
        '$' => "$$",
        var character => character.ToString(),
    });

    /// <summary>Braces in a default value, for example those of JSON, come in pairs.</summary>
    private static int FindClosingBrace(string text, int start)
    {
        var depth = 0;
        for (var index = start; index < text.Length; index++)
        {
            depth += text[index] switch { '{' => 1, '}' => -1, _ => 0 };
            if (depth == 0)
            {
                return index;
            }
        }

        throw new FormatException($"the variable '{text[(start - 1)..]}' has no closing brace. Write $$ for a dollar sign");
    }

    private static string Evaluate(string expression, Func<string, string?> getVariable)
    {
        if (Expression().Match(expression) is not { Success: true } match)
        {
            throw new FormatException($"'${{{expression}}}' is not a variable such as ${{NAME}} or ${{NAME:-default}}. Write $$ for a dollar sign");
        }

        var (name, rule, argument) = (match.Groups["name"].Value, match.Groups["rule"].Value, match.Groups["argument"].Value);
        var value = getVariable(name);
        var isSet = rule.StartsWith(':') ? value is { Length: > 0 } : value is not null;
        return (rule.TrimStart(':'), isSet) switch
        {
            ("-", false) => Interpolate(argument, getVariable),
            ("+", _) => isSet ? Interpolate(argument, getVariable) : "",
            ("?", false) => throw new FormatException($"the variable {name} is not set{(argument.Length > 0 ? $": {Interpolate(argument, getVariable)}" : "")}"),
            _ => value ?? "",
        };
    }

    [GeneratedRegex(@"\G[A-Za-z_][A-Za-z0-9_]*")]
    private static partial Regex Name();

    [GeneratedRegex(@"^(?<name>[A-Za-z_][A-Za-z0-9_]*)(?:(?<rule>:?[-+?])(?<argument>.*))?$", RegexOptions.Singleline)]
    private static partial Regex Expression();

    [GeneratedRegex(@"^(?:(?<number>\d+(?:\.\d*)?|\.\d+)(?<unit>ns|us|µs|ms|s|m|h|d|w))+$")]
    private static partial Regex Duration();

    [GeneratedRegex("[^a-z0-9]+")]
    private static partial Regex NotInImageName();

    [GeneratedRegex("^(?<number>\\d+(?:\\.\\d+)?) ?(?<unit>[kmgtp]?)i?b?$", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Bytes();

    [GeneratedRegex("""\\[nrt$"\\]""")]
    private static partial Regex EscapedInValue();
}
