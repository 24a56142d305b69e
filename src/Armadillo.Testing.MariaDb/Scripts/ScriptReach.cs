using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MigrationFolders.Scripts;

namespace Armadillo.Testing.MariaDb.Scripts;

/// <summary>
/// Keeps a script on an existing server inside its database. The privileges of its user do that, except in three cases that this class
/// covers: databases that are open to every account, such as <c>test</c>; stored programs with another definer; and <c>SUPER</c>.
/// </summary>
internal sealed partial class ScriptReach
{
    private const string Name = @"`(?<database>([^`]|``)+)`|""(?<database>[^""]+)""|(?<database>[\w$]+)";

    private readonly HashSet<string> _databases;
    private readonly HashSet<string> _objects;
    private readonly bool _isSuperuser;

    private ScriptReach(HashSet<string> databases, HashSet<string> objects, bool isSuperuser) =>
        (_databases, _objects, _isSuperuser) = (databases, objects, isSuperuser);

    /// <summary>Finds out what a script and its includes could reach.</summary>
    public static async Task<ScriptReach> ReadAsync(ServerContext server, IEnumerable<string> scripts, CancellationToken cancellationToken)
    {
        var runsAsOthers = server.IsSuperuser && scripts.Any(Definer().IsMatch);
        var login = runsAsOthers ? server.GetAdministrator() : server.Instance.Plan.DirectAccess["connectionString"];
        var session = await SqlSession.OpenAsync(login, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        var own = await session.GetStoredNameAsync(server.Database, cancellationToken).ConfigureAwait(false);
        var databases = (await session.QueryAsync("SHOW DATABASES", cancellationToken).ConfigureAwait(false)).Select(row => row[0])
            .Except([own, "information_schema", "performance_schema"]).ToList();
        var objects = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var database in databases)
        {
            var names = await session.QueryAsync(
                $"""
                SELECT table_name FROM information_schema.tables WHERE table_schema = {SqlText.Literal(database)};
                SELECT routine_name FROM information_schema.routines WHERE routine_schema = {SqlText.Literal(database)}
                """,
                cancellationToken).ConfigureAwait(false);
            objects.UnionWith(names.Select(row => $"{database}.{row[0]}"));
        }

        var ignoresCase = await session.QueryAsync("SELECT @@lower_case_table_names", cancellationToken).ConfigureAwait(false)
            is not [["0"]];
        return new ScriptReach(
            databases.ToHashSet(ignoresCase ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal), objects, server.IsSuperuser);
    }

    /// <summary>Whether a script drops and creates a database, as dumps do. Its user can do that only to its own.</summary>
    public static bool CreatesDatabaseAgain(string script) => DropAndCreate().IsMatch(SqlText.Mask(script));

    /// <exception cref="InvalidDataException">The script reaches outside of its database.</exception>
    public void ThrowIfOutside(string script, string name)
    {
        Match? found = null;
        if (_databases.Count > 0)
        {
            found = Reference().Matches(SqlText.MaskValues(script)).FirstOrDefault(IsOutside);
        }

        if (found is null && _isSuperuser)
        {
            found = ServerStatement().Matches(SqlText.Mask(script)).FirstOrDefault();
        }

        if (found is not null)
        {
            var line = ScriptFile.GetLine(script, found.Index + found.Length);
            throw new InvalidDataException(
                $"{name}, line {line}: '{found.Value.TrimStart(';').Trim()}' reaches outside of the migrated database, "
                + "which is not allowed on an ExistingServer. Nothing of this migration was run.");
        }
    }

    private bool IsOutside(Match reference)
    {
        var database = reference.Groups["database"].Value.Replace("``", "`", StringComparison.Ordinal);

        // A table or an alias may have the name of a database, and is followed by a column.
        var isDatabase = reference.Groups["keyword"].Success || _objects.Contains($"{database}.{reference.Groups["member"]}");
        return isDatabase && _databases.Contains(database);
    }

    [GeneratedRegex(
        $@"(?<keyword>((^|;|\*/)\s*(USE|CONNECT)\b|\b(DATABASE|SCHEMA)\b|\\[ur])\s*(IF\s+(NOT\s+)?EXISTS\s*)?)({Name})"
            + $@"|(?<keyword>\b(TABLE|VIEW|SEQUENCE|TRIGGER|PROCEDURE|FUNCTION|EVENT|EXISTS|TO)\b\s*)?(?<![\w$.@])({Name})"
            + @"\s*\.\s*(`(?<member>[^`]+)`|""(?<member>[^""]+)""|(?<member>[\w$]+))",
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.ExplicitCapture)]
    private static partial Regex Reference();

    [GeneratedRegex(
        @"(\bSET|,)\s+(GLOBAL|PERSIST|PERSIST_ONLY)\s+[\w.]+\s*:?=|\bSET\s+GLOBAL\s+TRANSACTION\b"
            + @"|(\bSET|,)\s*@@(GLOBAL|PERSIST|PERSIST_ONLY)\.[\w.]+\s*:?="
            + @"|(\A|;|\$\$|//)\s*(/\*M?!\d*\s*)?"
            + @"(KILL|SHUTDOWN|(PURGE|RESET|CHANGE|START|STOP)\s+(BINARY|MASTER|SLAVE|REPLICA|REPLICATION|ALL|PERSIST)"
            + @"|(CREATE|ALTER|DROP|RENAME)\s+(OR\s+REPLACE\s+)?(USER|ROLE|SERVER)|GRANT|REVOKE)(?=[\s;]|\z)",
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture)]
    private static partial Regex ServerStatement();

    [GeneratedRegex(@"\bDEFINER\s*=", RegexOptions.IgnoreCase)]
    private static partial Regex Definer();

    [GeneratedRegex(
        @"\bDROP\s+(DATABASE|SCHEMA)\b.*\bCREATE\s+(DATABASE|SCHEMA)\b|\bCREATE\s+OR\s+REPLACE\s+(DATABASE|SCHEMA)\b",
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex DropAndCreate();
}
