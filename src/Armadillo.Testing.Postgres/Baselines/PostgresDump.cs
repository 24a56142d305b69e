using System.Text.RegularExpressions;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Programs;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>The state of a server according to <c>pg_dumpall</c>, as lines that each name their database and object.</summary>
internal static partial class PostgresDump
{
    private const string Refresh = "REFRESH MATERIALIZED VIEW ";

    /// <param name="server">The server.</param>
    /// <param name="replica">The replica to dump instead; null for the server itself.</param>
    /// <param name="testDatabaseQuery">Selects the names of the databases that belong to single tests.</param>
    /// <param name="file">A file that may be written and deleted.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public static async Task<IReadOnlyList<string>> ReadAsync(
        PostgresServer server, PostgresReplica? replica, string testDatabaseQuery, string file, CancellationToken cancellationToken)
    {
        var client = replica?.Client ?? server.SuperuserClient;
        var access = client.Access;
        var excludedDatabases = await client.QueryAsync(testDatabaseQuery, row => row.GetString(0), cancellationToken)
            .ConfigureAwait(false);
        var superuser = new PostgresDatabase("postgres", PostgresAccess.Superuser, access.SuperuserPassword, access.Port, pooledPort: null);
        string[] options = ["--no-sync", "--encoding=UTF8", .. excludedDatabases.Select(name => $"--exclude-database={name}")];
        await new ClientPrograms(server.Installation, client.Server).RunAsync(
            client.Server.Name,
            "pg_dumpall",
            (path, connection) => [.. options, $"--file={path}", $"--dbname={connection}"],
            superuser,
            file,
            writesFile: true,
            cancellationToken).ConfigureAwait(false);
        var entries = Parse(await File.ReadAllLinesAsync(file, cancellationToken).ConfigureAwait(false)).ToList();
        File.Delete(file);

        // The position of a block sequence is not reset. A replica knows no exact positions, because they are logged in advance.
        var blockSequences = entries.Where(entry => entry.Type == "SEQUENCE" && BlockIncrement().IsMatch(entry.Text))
            .Select(entry => (entry.Database, entry.Name)).ToHashSet();
        var lines = entries
            .Where(entry => entry.Type != "SEQUENCE SET" || (replica is null && !blockSequences.Contains((entry.Database, entry.Name))))
            .Select(entry => entry.ToString()).ToList();

        // The dump has neither the rows of materialized views nor what is outside of the catalogs.
        var views = entries.Where(entry => entry.Type == "MATERIALIZED VIEW DATA");
        foreach (var view in views.Where(entry => entry.Text.StartsWith(Refresh, StringComparison.Ordinal)))
        {
            var connection = await access.OpenForResetAsync(view.Database, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            var query = $"SELECT (all_columns.*)::text FROM {view.Text[Refresh.Length..].TrimEnd(';')} all_columns";
            var rows = await connection.QueryAsync(query, row => row.GetString(0), cancellationToken).ConfigureAwait(false);
            lines.AddRange(rows.Select(row => (view with { Text = row }).ToString()));
        }

        var unlogged = await UnloggedState.ReadAsync(client, cancellationToken).ConfigureAwait(false);
        return [.. lines, .. unlogged.Select(entry => $"{entry.Kind}: {entry.Item}")];
    }

    private static IEnumerable<Entry> Parse(IEnumerable<string> lines)
    {
        var current = new Entry("", "", "", "");
        var isInRows = false;
        foreach (var line in lines)
        {
            if (isInRows)
            {
                isInRows = line != @"\.";
                yield return current with { Text = line };
            }
            else if (DatabaseHeading().Match(line) is { Success: true } database)
            {
                current = new Entry(database.Groups["name"].Value, "", "", "");
            }
            else if (ObjectHeading().Match(line) is { Success: true } heading)
            {
                var name = $"{heading.Groups["schema"]}.{heading.Groups["name"]}";
                current = current with { Type = heading.Groups["type"].Value, Name = name };
            }
            else if (!Noise().IsMatch(line))
            {
                isInRows = current.Type == "TABLE DATA" && line.EndsWith("FROM stdin;", StringComparison.Ordinal);
                yield return current with { Text = line };
            }
        }
    }

    [GeneratedRegex("^-- Database \"(?<name>.*)\" dump$")]
    private static partial Regex DatabaseHeading();

    [GeneratedRegex("^-- (?:Data for )?Name: (?<name>.*); Type: (?<type>[^;]*); Schema: (?<schema>.*); Owner: ")]
    private static partial Regex ObjectHeading();

    /// <summary>The key of <c>\restrict</c> is random.</summary>
    [GeneratedRegex(@"^(--)?$|^-- PostgreSQL database |^\\(un)?restrict ", RegexOptions.ExplicitCapture)]
    private static partial Regex Noise();

    [GeneratedRegex("^ +INCREMENT BY (?!-?1$)")]
    private static partial Regex BlockIncrement();

    private sealed record Entry(string Database, string Type, string Name, string Text)
    {
        public override string ToString() =>
            Database.Length == 0 ? Text : Type.Length == 0 ? $"{Database}: {Text}" : $"{Database}, {Type} {Name}: {Text}";
    }
}
