using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Reset;

/// <summary>The state of a server as <c>mariadb-dump</c> and <c>mariadb</c> print it.</summary>
internal static partial class ServerDump
{
    /// <summary>What the server keeps outside of its databases.</summary>
    private const string Queries = $"""
        SELECT 'variable', variable_name, global_value FROM information_schema.system_variables WHERE {GlobalVariables.IsSetting};
        SELECT 'plugin', plugin_name, plugin_status FROM information_schema.plugins;
        SELECT 'key cache', key_cache_name, full_size FROM information_schema.key_caches;
        XA RECOVER;
        SHOW ALL SLAVES STATUS;
        """;

    public static async Task<IReadOnlyList<string>> CreateAsync(Instance server, CancellationToken cancellationToken)
    {
        var clients = new ClientPrograms(server);

        // Routines and events are dumped as statements. Their tables also say when each was created and when it last ran.
        string[] ignored = [.. TableCatalog.LogsAndStatistics, "proc", "event"];
        string[] arguments =
        [
            "--all-databases", "--routines", "--events", "--triggers", "--hex-blob", "--loose-dump-history", "--skip-extended-insert",
            "--compact", "--skip-lock-tables", "--force", .. ignored.Select(table => $"--ignore-table=mysql.{table}"),
        ];
        var dump = await clients.RunAsync(new ClientCommand("mariadb-dump", arguments), cancellationToken).ConfigureAwait(false);
        var queries = new ClientCommand("mariadb", ["--batch", "--skip-column-names"]) { Input = Encoding.UTF8.GetBytes(Queries) };
        var settings = await clients.RunOrThrowAsync(queries, cancellationToken).ConfigureAwait(false);

        // An error about one object, such as a view whose table is gone, describes the state too.
        return dump.Output.Length == 0
            ? throw new IOException($"mariadb-dump failed for {server.Name}: {dump.Error}")
            : [.. AddOwners(GetLines(dump.Output)), .. dump.Error.Split('\n'), .. GetLines(settings)];
    }

    private static string[] GetLines(byte[] output) => Encoding.UTF8.GetString(output).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string> AddOwners(string[] lines)
    {
        var (database, owner, keepsPosition) = ("", "", false);
        foreach (var line in lines)
        {
            if (line.StartsWith("USE `", StringComparison.Ordinal))
            {
                (database, owner) = (line["USE ".Length..].TrimEnd(';'), "");
            }
            else if (Definition().Match(line) is { Success: true } definition)
            {
                owner = definition.Groups["name"].Value;
                keepsPosition = SequenceWithBlocks().IsMatch(line);
            }

            if (!keepsPosition || !line.Contains(" SETVAL(", StringComparison.Ordinal))
            {
                yield return $"{database}.{owner}: {line}";
            }
        }
    }

    [GeneratedRegex(
        @"^(/\*!\d+ )?(CREATE|VIEW).*?\b(?<=TABLE|SEQUENCE|VIEW|TRIGGER|PROCEDURE|FUNCTION|EVENT|PACKAGE) (?<name>`[^`]+`|[^\s(]+)",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex Definition();

    [GeneratedRegex("^CREATE SEQUENCE .* increment by (?!-?1 )")]
    private static partial Regex SequenceWithBlocks();
}
