using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>
/// A <c>default-time-zone</c> that names a zone. A server refuses to start with a zone that is not in its tables, so the first start does
/// without the option, and the zone is set as soon as the tables are filled.
/// </summary>
internal static partial class TimeZoneOption
{
    /// <returns>Null if the last such option is an offset or <c>SYSTEM</c>, or if there is none.</returns>
    public static string? FindName(IReadOnlyList<string> arguments)
    {
        string? zone = null;
        for (var index = 0; index < arguments.Count; index++)
        {
            if (Option().Match(arguments[index]) is { Success: true } option)
            {
                zone = option.Groups["value"].Success ? option.Groups["value"].Value : arguments.ElementAtOrDefault(index + 1);
            }
        }

        return zone is null or "" or ['+' or '-', ..] || zone.Equals("SYSTEM", StringComparison.OrdinalIgnoreCase) ? null : zone;
    }

    public static async Task ApplyAsync(ServerContext server, string name, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await session.ExecuteAsync($"SET GLOBAL time_zone = {SqlText.String(name)}", cancellationToken).ConfigureAwait(false);
    }

    [GeneratedRegex("^--(loose[-_])?default[-_]time[-_]zone(=(?<value>.*))?$", RegexOptions.ExplicitCapture)]
    private static partial Regex Option();
}
