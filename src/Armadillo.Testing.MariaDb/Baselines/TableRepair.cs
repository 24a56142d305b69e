using System.Text.RegularExpressions;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;
using Armadillo.Testing.MariaDb.Tables;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>
/// Drops new indexes, drops new and otherwise altered tables, and creates those of the baseline again. The comparison of rows then fills
/// them.
/// </summary>
internal sealed partial class TableRepair
{
    private readonly SavedDatabases _baseline;
    private readonly bool _differsOnlyInTables;
    private readonly List<TableName> _surplus = [];
    private readonly Dictionary<TableName, string> _missing;
    private readonly Dictionary<TableName, List<string>> _addedIndexes = [];

    public TableRepair(SavedDatabases baseline, Definitions current)
    {
        _baseline = baseline;
        _differsOnlyInTables = current.DiffersOnlyInTables(baseline.Definitions);
        _missing = baseline.Definitions.Tables.Except(current.Tables).ToDictionary();
        foreach (var (name, statement) in current.Tables.Except(baseline.Definitions.Tables))
        {
            if (_missing.TryGetValue(name, out var original) && FindOnlyAddedIndexes(original, statement) is [_, ..] indexes)
            {
                _addedIndexes[name] = indexes;
                _missing.Remove(name);
            }
            else
            {
                _surplus.Add(name);
            }
        }
    }

    public bool IsPossible => _differsOnlyInTables
        && _surplus.Concat(_missing.Keys).Concat(_addedIndexes.Keys).All(name => name.Database != "mysql")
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
            .. _addedIndexes.SelectMany(table => table.Value.Select(index => $"DROP INDEX {index} ON {table.Key.Quoted}")),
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
            return repaired.DescribeDifference(_baseline.Definitions) is null;
        }
        catch (MySqlException)
        {
            return false;
        }
    }

    /// <returns>The quoted names of the new indexes if they are the only difference; otherwise none.</returns>
    private static List<string> FindOnlyAddedIndexes(string original, string current)
    {
        var known = PlainIndex().Matches(original).Select(index => index.Value).ToHashSet();
        var added = PlainIndex().Matches(current).Where(index => !known.Contains(index.Value)).ToList();
        var rest = PlainIndex().Replace(current, index => known.Contains(index.Value) ? index.Value : "");
        return rest == original && !InexactPart().IsMatch(original) ? added.ConvertAll(index => index.Groups["name"].Value) : [];
    }

    /// <summary>The rows of an excluded table are not saved, and a sequence would lose its position.</summary>
    private bool CanCreate(TableName name, string statement) =>
        _baseline.Rows.Find(name) is { Table.IsSequence: false, CanBeFilled: true } && !InexactPart().IsMatch(statement)
            && !IndexOfForeignKey().IsMatch(statement.Replace("`, `", "`,`", StringComparison.Ordinal));

    /// <summary>A unique index is not matched, because it may have become the clustered one, and so have changed the rows' order.</summary>
    [GeneratedRegex(@",\n  KEY (?<name>`([^`\n]|``)+`) \([^\n]*?(?=,?\n)", RegexOptions.ExplicitCapture)]
    private static partial Regex PlainIndex();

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
