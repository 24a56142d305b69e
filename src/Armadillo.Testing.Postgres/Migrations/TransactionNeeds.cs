using System.Text;
using System.Text.RegularExpressions;
using Armadillo.Testing.MigrationFolders;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Postgres.Migrations;

/// <summary>Decides from its tool and its statements whether a part of a migration gets a transaction.</summary>
/// <remarks>
/// Flyway runs a file without a transaction if a statement cannot run in one; see detectCanExecuteInTransaction in its PostgreSQLParser.
/// That rule serves for all tools, because the setting that turns off their transaction may be outside of the folder.
/// </remarks>
internal static partial class TransactionNeeds
{
    private const RegexOptions Options =
        RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant | RegexOptions.Singleline;

    public static bool GetsTransaction(ScriptPart part)
    {
        if (part.Transaction == ScriptTransaction.None)
        {
            return false;
        }

        var isNeeded = false;
        var isImpossible = false;
        var isInOwnTransaction = false;
        var hasCommitted = false;
        foreach (var statement in ReadStatements(part.Text))
        {
            // A new connection would roll the transaction back, and so would an error that the script ignores.
            if (Connect().IsMatch(statement) || IgnoresErrors().IsMatch(statement))
            {
                return false;
            }

            if (Boundary().Match(statement) is { Success: true } boundary)
            {
                // Transactions do not nest, so this would also undo the statements before the script's BEGIN.
                if (isInOwnTransaction && !hasCommitted && boundary.Groups["rollback"].Success)
                {
                    return false;
                }

                isInOwnTransaction = boundary.Groups["begin"].Success;
                hasCommitted |= !isInOwnTransaction;
            }

            isNeeded |= !isInOwnTransaction && NeedsTransaction().IsMatch(statement) && !Tuning().IsMatch(statement);
            isImpossible |= RefusesTransaction().IsMatch(statement);
        }

        return isNeeded || (part.Transaction == ScriptTransaction.ByTool && !isImpossible);
    }

    /// <summary>Whether a script opens another connection inside a transaction of its own, which psql rolls back in silence.</summary>
    public static bool ReconnectsInTransaction(string sql)
    {
        if (!sql.Contains(@"\c", StringComparison.Ordinal))
        {
            return false;
        }

        var isInTransaction = false;
        foreach (var statement in ReadStatements(sql))
        {
            if (Boundary().Match(statement) is { Success: true } boundary)
            {
                isInTransaction = boundary.Groups["begin"].Success;
            }
            else if (isInTransaction && Connect().IsMatch(statement))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the statements and the commands of psql, without comments and strings. The body of a DO block stays.</summary>
    private static IEnumerable<string> ReadStatements(string sql)
    {
        var code = new StringBuilder();
        var position = 0;
        while (position < sql.Length)
        {
            var (kind, end, _) = SqlLexer.Read(sql, position, SqlQuoting.DollarQuotes);
            if (sql[position] == '\\')
            {
                end = FindEnd(sql, position, "\n");
                yield return sql[position..end];

                // Commands such as \gset send the statement before them.
                if (sql.AsSpan(position).StartsWith(@"\g", StringComparison.Ordinal))
                {
                    yield return code.ToString().Trim();
                    code.Clear();
                }
            }
            else if (sql[position] == ';')
            {
                var statement = code.ToString().Trim();
                code.Clear();
                yield return statement;
                end = CopyFromInput().IsMatch(statement) ? FindEnd(sql, end, "\n\\.") : end;
            }
            else if (kind is SqlTokenKind.Comment or SqlTokenKind.QuotedName || (kind == SqlTokenKind.String && !IsBlock(code)))
            {
                code.Append(code.Length == 0 ? "" : " ");
            }
            else if (code.Length > 0 || sql[position] > ' ')
            {
                code.Append(sql, position, end - position);
            }

            position = end;
        }

        yield return code.ToString().Trim();
    }

    private static bool IsBlock(StringBuilder code) =>
        code.Length is >= 2 and < 30 && code.ToString().StartsWith("DO", StringComparison.OrdinalIgnoreCase);

    private static int FindEnd(string sql, int start, string ending) =>
        sql.IndexOf(ending, start, StringComparison.Ordinal) is >= 0 and var index ? index + ending.Length : sql.Length;

    [GeneratedRegex(@"^\\(c|connect)\b", Options)]
    private static partial Regex Connect();

    [GeneratedRegex(@"^\\(unset\s+ON_ERROR_STOP\b|set\s+ON_ERROR_STOP\s+'?(off|0|false|no)\b)", Options)]
    private static partial Regex IgnoresErrors();

    /// <summary>A setting that cannot change the result.</summary>
    [GeneratedRegex(@"^SET\s+LOCAL\s+(\w+_timeout|\w*work_mem|client_min_messages|synchronous_commit)\b", Options)]
    private static partial Regex Tuning();

    [GeneratedRegex(@"^COPY\b.*\bFROM\s+STDIN\b", Options)]
    private static partial Regex CopyFromInput();

    [GeneratedRegex(@"^((?<begin>BEGIN|START\s+TRANSACTION)|COMMIT|END|(?<rollback>ROLLBACK)(?!.*\bTO\b))\b", Options)]
    private static partial Regex Boundary();

    [GeneratedRegex(
        """
        ^( (SET\s+(LOCAL|CONSTRAINTS)|LOCK|SAVEPOINT)\b
         | CREATE\s+((GLOBAL|LOCAL)\s+)?TEMP.*\bON\s+COMMIT\s+(DROP|DELETE)\b
         | SELECT\s+(pg_catalog\.)?set_config\s*\(([^()]|\([^()]*\))*,\s*true\s*\) )
        """,
        Options | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex NeedsTransaction();

    /// <summary>Also a new value of an enum, which cannot be used before its commit, and a file that is included unseen.</summary>
    [GeneratedRegex(
        """
        ^( (CREATE|DROP)\s+(DATABASE|TABLESPACE|SUBSCRIPTION|(UNIQUE\s+)?INDEX\s+CONCURRENTLY)\b
         | (ALTER\s+SYSTEM|VACUUM|DISCARD\s+ALL|CLUSTER$)
         | REINDEX\b.*\b(SCHEMA|DATABASE|SYSTEM|CONCURRENTLY)\b
         | ALTER\s+TABLE\b.*\bCONCURRENTLY$
         | ALTER\s+TYPE\b.*\bADD\s+VALUE\b
         | DO\b.*\b(COMMIT\s*;|ADD\s+VALUE\b)
         | \\(ir?|include|include_relative)\b )
        """,
        Options | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex RefusesTransaction();
}
