using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>Drops new and altered tables, and creates those of the baseline again. The comparison of rows then fills them.</summary>
internal sealed partial class TableRepair(SavedDatabases baseline, Definitions current)
{
    private readonly List<TableName> _surplus = [.. current.Tables.Except(baseline.Definitions.Tables).Select(table => table.Key)];
    private readonly Dictionary<TableName, string> _missing = baseline.Definitions.Tables.Except(current.Tables).ToDictionary();

    public bool IsPossible => current.DiffersOnlyInTables(baseline.Definitions)
        && _surplus.Concat(_missing.Keys).All(name => name.Database != "mysql")
        && _missing.All(table => CanCreate(table.Key, table.Value));

    /// <returns>Whether all definitions are those of the baseline afterwards. A dropped table takes its triggers with it.</returns>
    public async Task<bool> TryRunAsync(ServerContext server, CancellationToken cancellationToken)
    {
        // Not the connection of the reset, whose statements are not counted: other baselines must notice that their tables are gone.
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        string[] statements =
        [
            "SET lock_wait_timeout = 1",
            .. _surplus.Select(name => $"DROP TABLE {name.Quoted}"),
            .. _missing.Select(table => $"USE {SqlText.Quote(table.Key.Database)}; {table.Value}"),

            // The current database changes how a view is printed.
            "USE information_schema",
        ];
        try
        {
            foreach (var statement in statements)
            {
                await session.ExecuteAsync(statement, cancellationToken).ConfigureAwait(false);
            }

            var repaired = await Definitions.ReadAsync(session, cancellationToken).ConfigureAwait(false);
            return repaired.DescribeDifference(baseline.Definitions) is null;
        }
        catch (MySqlException)
        {
            return false;
        }
    }

    /// <summary>The rows of an excluded table are not saved, and a sequence would lose its position.</summary>
    private bool CanCreate(TableName name, string statement) =>
        baseline.Rows.Find(name) is { Table.IsSequence: false, CanBeFilled: true } && !InexactPart().IsMatch(statement)
            && !IndexOfForeignKey().IsMatch(statement.Replace("`, `", "`,`", StringComparison.Ordinal));

    /// <summary>An index that the server has generated gives way to a later one, but is printed as if it had been declared.</summary>
    [GeneratedRegex(@"\n  KEY `[^\n]*?` (?<columns>\([^\n]*?`\))[\s\S]* FOREIGN KEY \k<columns>")]
    private static partial Regex IndexOfForeignKey();

    /// <summary>
    /// What an equal statement does not prove: the server replaces the characters and bytes that it cannot print, and rounds the default
    /// of a <c>FLOAT</c>. The scores of a <c>FULLTEXT</c> index depend on its history.
    /// </summary>
    [GeneratedRegex(@"[?\uFFFD]|` float\b.* DEFAULT (?!NULL|'?0\b(?!\.))|\n  FULLTEXT KEY ", RegexOptions.ExplicitCapture)]
    private static partial Regex InexactPart();
}
