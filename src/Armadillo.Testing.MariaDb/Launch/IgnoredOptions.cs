using System.Text.RegularExpressions;

namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>Finds the flags that a server has turned off because it did not understand their values. It only logs that.</summary>
internal static partial class IgnoredOptions
{
    /// <exception cref="SpecException">The server has such a flag.</exception>
    public static void ThrowIfAny(Instance server)
    {
        var problems = server.Log.Tail(int.MaxValue).Select(line => UnknownValue().Match(line.Text)).Where(match => match.Success)
            .Select(match => $"The setting {match.Groups["name"]} is a flag, and the server takes '{match.Groups["value"]}' for OFF. "
                + "Write \"ON\" or \"OFF\".")
            .Distinct().ToList();
        if (problems.Count > 0)
        {
            throw new SpecException("MariaDB", problems);
        }
    }

    [GeneratedRegex("option '(?<name>[^']+)': boolean value '(?<value>.*)' was(n't| not) recognized", RegexOptions.ExplicitCapture)]
    private static partial Regex UnknownValue();
}
