using System.Diagnostics;
using System.Text.RegularExpressions;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.MariaDb.Launch;

/// <summary>
/// Loads this machine's named time zones into an installed server. The script of the server's own tool takes seconds, so its rows are
/// inserted in bulk, and names with equal rules share them.
/// </summary>
internal static partial class TimeZones
{
    private const string ZoneDirectory = "/usr/share/zoneinfo";
    private const string ZoneStart = "INSERT INTO time_zone (";
    private const string IdVariable = "@time_zone_id";

    public static async Task LoadAsync(ServerContext server, CancellationToken cancellationToken)
    {
        var zones = Parse(await RunToolAsync(server, cancellationToken).ConfigureAwait(false));
        if (zones.Count == 0)
        {
            var text = $"the server has no named time zones, because {server.Product.TimeZoneLoader} or {ZoneDirectory} is missing or "
                + "unusable. Install the server's tools and the package tzdata, or set MariaDb:LoadTimeZones to false.";
            server.Instance.AddNote(new Note(text) { IsWarning = true });
            return;
        }

        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        var packet = await session.QueryAsync("SELECT @@max_allowed_packet", static row => row.GetInt64(0), cancellationToken)
            .ConfigureAwait(false);
        foreach (var table in zones.SelectMany((zone, index) => GetRows(zone, id: index + 1)).GroupBy(rows => rows.Target))
        {
            var zonesPerStatement = (int)Math.Max(1, packet[0] / 2 / table.Max(rows => rows.Values.Length));
            foreach (var some in table.Select(rows => rows.Values).Chunk(zonesPerStatement))
            {
                var insert = $"INSERT IGNORE INTO mysql.{table.Key} VALUES {string.Join(',', some)}";
                await session.ExecuteAsync(insert, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static async Task<string> RunToolAsync(ServerContext server, CancellationToken cancellationToken)
    {
        if (!Directory.Exists(ZoneDirectory) || ProgramSearch.FindBeside(server.Executable, server.Product.TimeZoneLoader) is not { } tool)
        {
            return "";
        }

        var result = await ProgramRun.RunAsync(new ProcessStartInfo(tool, [ZoneDirectory]), cancellationToken).ConfigureAwait(false);
        return result.ExitCode == 0 ? result.Output : "";
    }

    /// <summary>Returns the quoted names by the statements with their rules. Zones that count leap seconds are left out.</summary>
    private static ILookup<string, string> Parse(string script) => script.Split(ZoneStart)
        .Select(zone => Zone().Match(zone))
        .Where(zone => zone.Success && !zone.Groups["name"].Value.StartsWith("'right/", StringComparison.Ordinal))
        .ToLookup(zone => zone.Groups["rules"].Value, zone => zone.Groups["name"].Value);

    private static IEnumerable<(string Target, string Values)> GetRows(IGrouping<string, string> zone, int id)
    {
        yield return ("time_zone (Time_zone_id, Use_leap_seconds)", $"({id}, 'N')");
        yield return ("time_zone_name (Name, Time_zone_id)", string.Join(',', zone.Select(name => $"({name}, {id})")));
        foreach (Match insert in Insert().Matches(zone.Key))
        {
            var values = insert.Groups["values"].Value.Replace(IdVariable, $"{id}", StringComparison.Ordinal);
            yield return (insert.Groups["target"].Value, values);
        }
    }

    [GeneratedRegex(
        $@"VALUES \((?<name>'[^']+'), {IdVariable}\);(?<rules>(\s*INSERT INTO time_zone_transition[^;]*;)+)", RegexOptions.ExplicitCapture)]
    private static partial Regex Zone();

    [GeneratedRegex(@"INSERT INTO (?<target>\w+ \([^)]*\)) VALUES(?<values>[^;]*);")]
    private static partial Regex Insert();
}
