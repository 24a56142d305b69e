using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Clients;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Tables;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The state of a server as its dump tool and client print it. Of an existing server, only the main database.</summary>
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

    private const string MySqlQueries = $"""
        {GlobalVariables.MySqlQuery};
        SELECT 'persisted', variable_name, variable_value FROM performance_schema.persisted_variables;
        SELECT 'plugin', plugin_name, plugin_status FROM information_schema.plugins;
        SELECT 'resource group', resource_group_name, resource_group_enabled FROM information_schema.resource_groups;
        XA RECOVER;
        SHOW REPLICA STATUS;
        """;

    public static async Task<IReadOnlyList<string>> CreateAsync(
        ServerContext server, IReadOnlyList<Table> excluded, bool withCounters, CancellationToken cancellationToken)
    {
        var clients = new ClientPrograms(server);

        // Routines and events are dumped as statements. Their tables also say when each was created and when it last ran.
        string[] ignored = [.. TableCatalog.LogsAndStatistics, "proc", "event"];
        string[] history = server.Product.IsMySql ? [] : ["--loose-dump-history"];
        string[] scope = server.IsExisting
            ? ["--databases", "--", server.Database]
            : ["--all-databases", .. ignored.Select(table => $"--ignore-table=mysql.{table}")];
        string[] arguments =
        [
            "--routines", "--events", "--triggers", "--hex-blob", .. history, "--skip-extended-insert", "--compact", "--skip-lock-tables",
            "--force", .. excluded.Select(table => $"--ignore-table={table.Name}"), .. scope,
        ];
        var dump = await clients.RunAsync(new ClientCommand(server.Product.Dump, arguments), cancellationToken).ConfigureAwait(false);
        var queries = new ClientCommand(server.Product.Client, ["--batch", "--skip-column-names"])
        {
            WriteInput = input => input.Write(Encoding.UTF8.GetBytes(server.Product.IsMySql ? MySqlQueries : Queries)),
        };
        var settings = server.IsExisting ? [] : await clients.RunOrThrowAsync(queries, cancellationToken).ConfigureAwait(false);

        // An error about one object, such as a view whose table is gone, describes the state too.
        return dump.Output.Length == 0 && !dump.Error.Contains("Unknown database", StringComparison.Ordinal)
            ? throw new IOException($"{server.Product.Dump} failed for {server.Instance.Name}: {dump.Error}")
            : [.. AddOwners(GetLines(dump.Output), withCounters), .. dump.Error.Split('\n'), .. GetLines(settings)];
    }

    private static string[] GetLines(byte[] output) => Encoding.UTF8.GetString(output).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string> AddOwners(string[] lines, bool withCounters)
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
                keepsPosition = SequenceWithBlocks().IsMatch(line)
                    || (!withCounters && line.StartsWith("CREATE SEQUENCE ", StringComparison.Ordinal));
            }

            if (!keepsPosition || !line.Contains(" SETVAL(", StringComparison.Ordinal))
            {
                var text = withCounters ? line : Counter().Replace(line, "");
                yield return $"{database}.{owner}: {EndOfBody().Replace(text, ";;")}";
            }
        }
    }

    [GeneratedRegex(
        @"^(/\*!\d+ )?(CREATE|VIEW).*?\b(?<=TABLE|SEQUENCE|VIEW|TRIGGER|PROCEDURE|FUNCTION|EVENT|PACKAGE) (?<name>`[^`]+`|[^\s(]+)",
        RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase)]
    private static partial Regex Definition();

    /// <summary>Whether MySQL keeps the semicolon after a body depends on how the statement was sent.</summary>
    [GeneratedRegex(@"[; ]*(\*/)? ?;;$", RegexOptions.ExplicitCapture | RegexOptions.RightToLeft)]
    private static partial Regex EndOfBody();

    [GeneratedRegex(@"(?<=^\).* ENGINE=\w+) AUTO_INCREMENT=\d+")]
    private static partial Regex Counter();

    [GeneratedRegex("^CREATE SEQUENCE .* increment by (?!-?1 )")]
    private static partial Regex SequenceWithBlocks();
}
