using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MariaDb.Wire;

/// <summary>Recognizes the statements with which drivers cancel a command.</summary>
internal static partial class QueryKills
{
    /// <summary>Returns the session whose statement a request cancels; null for another request.</summary>
    public static long? FindSession(ProtocolRequest request) =>
        request.NewStatements is [{ Source: { } source }] && Kill().Match(source) is { Success: true } kill
            ? long.Parse(kill.Groups["session"].ValueSpan, CultureInfo.InvariantCulture)
            : null;

    public static bool IsPartOfCancellation(RequestStatement statement) =>
        statement.Source is { } source && (Kill().IsMatch(source) || ClearsLateKill().IsMatch(source));

    [GeneratedRegex(@"^KILL\s+(?:(?:HARD|SOFT)\s+)?QUERY\s+(?<session>[0-9]{1,18})$", RegexOptions.IgnoreCase)]
    private static partial Regex Kill();

    /// <summary>Drivers send this afterwards, in case the statement had ended. See https://bugs.mysql.com/bug.php?id=45679.</summary>
    [GeneratedRegex(@"^(?:(?:DO|SELECT) SLEEP\(0\)|SELECT \* FROM bogus_table LIMIT 0)")]
    private static partial Regex ClearsLateKill();
}
