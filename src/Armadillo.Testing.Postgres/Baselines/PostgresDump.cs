using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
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
    /// <param name="withPositions">Whether to include the positions of sequences.</param>
    /// <param name="file">A file that may be written and deleted.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task<IReadOnlyList<string>> ReadAsync(
        PostgresServer server, PostgresReplica? replica, string testDatabaseQuery, bool withPositions, string file,
        CancellationToken cancellationToken)
    {
        var client = replica?.Client ?? server.SuperuserClient;
        var access = client.Access;
        var excludedDatabases = await client.QueryAsync(testDatabaseQuery, row => row.GetString(0), cancellationToken)
            .ConfigureAwait(false);
        var superuser = access.GetSuperuserDatabase(access.Port);
        string[] options = ["--no-sync", "--encoding=UTF8", .. excludedDatabases.Select(name => $"--exclude-database={name}")];
        await new ClientPrograms(server.Installation, client.Server).RunAsync(
            client.Server.Name,
            "pg_dumpall",
            (path, connection) => [.. options, $"--file={path}", $"--dbname={connection}"],
            superuser,
            file,
            writesFile: true,
            cancellationToken).ConfigureAwait(false);
        var lines = await ReadFileAsync(file, database: "", access, withPositions, server.Exclusions, cancellationToken)
            .ConfigureAwait(false);

        // The dump lacks what is outside of the catalogs.
        var unlogged = await new UnloggedState(client).ReadAsync(cancellationToken).ConfigureAwait(false);
        unlogged.RemoveAll(entry => entry.Kind == UnloggedState.ReloadKind);
        return [.. lines, .. unlogged.Select(entry => $"{entry.Kind}: {entry.Item}")];
    }

    /// <summary>Returns the state of one database, according to <c>pg_dump</c>.</summary>
    public static async Task<IReadOnlyList<string>> ReadDatabaseAsync(
        PostgresServer server, string database, bool withPositions, string file, CancellationToken cancellationToken)
    {
        await server.Programs.RunAsync(
            server.Instance.Name,
            "pg_dump",
            static (path, connection) => ["--no-sync", "--encoding=UTF8", "--create", $"--file={path}", $"--dbname={connection}"],
            server.Access.GetSuperuserDatabase(server.Access.Port, database),
            file,
            writesFile: true,
            cancellationToken).ConfigureAwait(false);
        return await ReadFileAsync(file, database, server.Access, withPositions, server.Exclusions, cancellationToken)
            .ConfigureAwait(false);
    }

    private static async Task<List<string>> ReadFileAsync(
        string file, string database, PostgresAccess access, bool withPositions, ResetExclusions exclusions,
            CancellationToken cancellationToken)
    {
        var entries = Parse(await File.ReadAllLinesAsync(file, cancellationToken).ConfigureAwait(false), database).ToList();
        File.Delete(file);
        if (!exclusions.IsEmpty)
        {
            await RemoveExcludedAsync(entries, access, exclusions, cancellationToken).ConfigureAwait(false);
        }

        // The position of a block sequence is not reset.
        var blockSequences = entries.Where(entry => entry.Type == "SEQUENCE" && BlockIncrement().IsMatch(entry.Text))
            .Select(entry => (entry.Database, entry.Name)).ToHashSet();
        var lines = entries
            .Where(entry => entry.Type != "SEQUENCE SET" || (withPositions && !blockSequences.Contains((entry.Database, entry.Name))))
            .Select(entry => entry.ToString()).ToList();

        // The dump lacks the rows of materialized views.
        var views = entries.Where(entry => entry.Type == "MATERIALIZED VIEW DATA");
        foreach (var view in views.Where(entry => entry.Text.StartsWith(Refresh, StringComparison.Ordinal)))
        {
            var connection = await access.OpenForResetAsync(view.Database, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            var query = $"SELECT (all_columns.*)::text FROM {view.Text[Refresh.Length..].TrimEnd(';')} all_columns";
            var rows = await connection.QueryAsync(query, row => row.GetString(0), cancellationToken).ConfigureAwait(false);
            lines.AddRange(rows.Select(row => (view with { Text = row }).ToString()));
        }

        return lines;
    }

    private static async Task RemoveExcludedAsync(
        List<Entry> entries, PostgresAccess access, ResetExclusions exclusions, CancellationToken cancellationToken)
    {
        foreach (var database in entries.Where(IsContent).Select(entry => entry.Database).Distinct().ToList())
        {
            var connection = await access.OpenForResetAsync(database, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            var excluded = (await Relation.ListAsync(connection, exclusions, cancellationToken).ConfigureAwait(false))
                .Where(relation => relation.Kind == RelationKind.Excluded).Select(relation => relation.PlainName).ToHashSet();
            entries.RemoveAll(entry => IsContent(entry) && entry.Database == database && excluded.Contains(entry.Name));
        }

        static bool IsContent(Entry entry) => entry.Type is "TABLE DATA" or "SEQUENCE SET" or "MATERIALIZED VIEW DATA";
    }

    private static IEnumerable<Entry> Parse(IEnumerable<string> lines, string firstDatabase)
    {
        var current = new Entry(firstDatabase, "", "", "");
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

    /// <summary>The key of <c>\restrict</c> is random. The default storage precedes the first table, which may be a kept one.</summary>
    [GeneratedRegex(
        @"^(--)?$|^-- PostgreSQL database |^\\(un)?restrict |^SET default_table(space = ''|_access_method = heap);$",
        RegexOptions.ExplicitCapture)]
    private static partial Regex Noise();

    [GeneratedRegex("^ +INCREMENT BY (?!-?1$)")]
    private static partial Regex BlockIncrement();

    private sealed record Entry(string Database, string Type, string Name, string Text)
    {
        public override string ToString() =>
            Database.Length == 0 ? Text : Type.Length == 0 ? $"{Database}: {Text}" : $"{Database}, {Type} {Name}: {Text}";
    }
}
