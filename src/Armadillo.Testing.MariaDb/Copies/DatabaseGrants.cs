using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Accounts;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Copies;

/// <summary>The privileges on a database and its objects, which neither its dump nor <c>DROP DATABASE</c> covers.</summary>
internal static partial class DatabaseGrants
{
    /// <summary>Returns the <c>GRANT</c> statements for a database.</summary>
    public static async Task<List<string>> ReadAsync(SqlSession session, string database, CancellationToken cancellationToken) =>
        [.. (await FindAsync(session, database, cancellationToken).ConfigureAwait(false)).Select(grant => grant.Value)];

    /// <summary>Revokes the privileges on a database and its objects: those of one account for any host, or else all.</summary>
    public static async Task RevokeAsync(SqlSession session, string database, string? user, CancellationToken cancellationToken)
    {
        var grants = await FindAsync(session, database, cancellationToken).ConfigureAwait(false);
        grants.AddRange(await FindAsync(session, Account.EscapeWildcards(database), cancellationToken).ConfigureAwait(false));
        if (user is not null)
        {
            grants.RemoveAll(grant => grant.Groups["grantee"].Value != $"{SqlText.Quote(user)}@`%`");
        }

        foreach (var grant in grants.DistinctBy(grant => grant.Value))
        {
            var target = $"ON {grant.Groups["object"]} FROM {grant.Groups["grantee"]}";
            var privileges = grant.Groups["privileges"].Value;
            var statements = (grant.Groups["option"].Success ? $"REVOKE GRANT OPTION {target};" : "")
                + (privileges == "USAGE" ? "" : $"REVOKE {privileges} {target};");
            await session.ExecuteAsync($"{statements}DO 0", cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<List<Match>> FindAsync(SqlSession session, string database, CancellationToken cancellationToken)
    {
        string[] tables = ["db", "tables_priv", "procs_priv"];
        var grantees = await session.QueryAsync(
            string.Join(" UNION ", tables.Select(table => $"SELECT user, host FROM mysql.{table} WHERE db = {SqlText.Literal(database)}")),
            cancellationToken).ConfigureAwait(false);
        var grants = new List<Match>();
        foreach (var row in grantees)
        {
            // MariaDB's roles have no host.
            var grantee = row[1].Length == 0 ? SqlText.Quote(row[0]) : $"{SqlText.Quote(row[0])}@{SqlText.Quote(row[1])}";
            var lines = await session.QueryAsync($"SHOW GRANTS FOR {grantee}", cancellationToken).ConfigureAwait(false);
            grants.AddRange(lines.Select(line => Grant().Match(line[0]))
                .Where(grant => grant.Groups["database"].Value == SqlText.Quote(database)));
        }

        // The grants of a role include those of the roles that it has.
        return [.. grants.DistinctBy(grant => grant.Value)];
    }

    [GeneratedRegex(
        "^GRANT (?<privileges>.+?) ON (?<object>[A-Z ]*(?<database>(`[^`]*`)+)\\..+?) TO (?<grantee>.+?)(?<option> WITH GRANT OPTION)?$",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex Grant();
}
