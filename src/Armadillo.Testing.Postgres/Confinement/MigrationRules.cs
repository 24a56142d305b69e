using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>
/// Decides what happens to each statement of a migration on an existing server. Most can only affect their own database, and pass. Those
/// that may affect objects of the whole server run inside a check that undoes them if they do. Those that cannot be undone are refused.
/// </summary>
/// <param name="run">Identifies the run, for the marks of the roles that the migrations create.</param>
internal sealed partial class MigrationRules(string run)
{
    private readonly RoutineEffects _routines = new();

    /// <summary>Returns what the server gets in place of a text. Unless it is from psql, it has as many statements.</summary>
    /// <param name="sql">What the client has sent.</param>
    /// <param name="isOwnDatabase">Whether the session is in the migration's database. Elsewhere, it is read-only and must stay so.</param>
    /// <param name="isPsql">Whether the client is psql, which discards results unless a script asks for them.</param>
    public string Apply(string sql, bool isOwnDatabase, bool isPsql)
    {
        var parts = new List<string>();
        foreach (var statement in SqlStatement.Split(sql))
        {
            var mayRun = isOwnDatabase || (Reading().IsMatch(statement.Code) && !ReadOnlyChange().IsMatch(statement.Text));
            parts.Add((mayRun ? Classify(statement) : Treatment.Refuse) switch
            {
                Treatment.Check => Check(statement, isPsql),
                Treatment.Refuse => GuardStatements.BuildRefusal(statement.Code),
                _ => statement.Text,
            });
        }

        return string.Join(';', parts);
    }

    private Treatment Classify(SqlStatement statement)
    {
        var code = statement.Code;
        if (Irreversible().IsMatch(code))
        {
            return Treatment.Refuse;
        }

        if (_routines.TryDefine(statement))
        {
            return Treatment.Pass;
        }

        if (Block().IsMatch(code))
        {
            return _routines.ClassifyBlock(statement);
        }

        var treatment = Executing().IsMatch(code) ? _routines.ClassifyCalls(code) : Treatment.Pass;
        return treatment == Treatment.Pass && SharedObjects.IsChangedByStatement(code) ? Treatment.Check : treatment;
    }

    /// <summary>Returns the statement inside its check, or a failure if the check would change what the statement does.</summary>
    private string Check(SqlStatement statement, bool isPsql)
    {
        var code = statement.Code;
        if (Parameter().IsMatch(code))
        {
            return GuardStatements.BuildLimit(code, "pass parameters on", "Write the values into the statement");
        }

        if (_routines.EndsTransactions(statement))
        {
            return GuardStatements.BuildLimit(code, "commit or roll back", "Make such changes in a statement of their own");
        }

        var check = GuardStatements.BuildCheck(statement.Text, run, RoleWord().IsMatch(statement.Text));
        var hasResult = Executing().IsMatch(code) && !code.StartsWith("CREATE", StringComparison.OrdinalIgnoreCase);
        if (!hasResult || _routines.IsCallWithoutResult(code))
        {
            return check;
        }

        var failure = GuardStatements.BuildLimit(code, "return a result", "Run it in a DO block, with PERFORM in place of SELECT");
        return isPsql ? $"{check};{GuardStatements.BuildUnusableResult(failure)}" : failure;
    }

    /// <summary>What tools send to find out whether their database exists, and what pools send when they take a connection back.</summary>
    [GeneratedRegex(@"^($|(SELECT|WITH|SHOW|SET|RESET|DISCARD|CLOSE|UNLISTEN|DEALLOCATE|BEGIN|COMMIT|ROLLBACK)\b)", SqlStatement.Options)]
    private static partial Regex Reading();

    [GeneratedRegex(@"transaction_read_only|\bREAD\s+WRITE\b", SqlStatement.Options)]
    private static partial Regex ReadOnlyChange();

    [GeneratedRegex(@"^((CREATE|DROP)\s+(DATABASE|TABLESPACE)|ALTER\s+SYSTEM)\b", SqlStatement.Options)]
    private static partial Regex Irreversible();

    [GeneratedRegex(@"^DO\b", SqlStatement.Options)]
    private static partial Regex Block();

    /// <summary>The statements that run the functions which they name.</summary>
    [GeneratedRegex(
        """
        ^( \( | (SELECT|WITH|CALL|INSERT|UPDATE|DELETE|MERGE|VALUES|COPY|EXPLAIN|PREPARE|DECLARE)\b
          | CREATE \s+ (\w+\s+){0,2} (TABLE|MATERIALIZED\s+VIEW)\b .* \bAS [\s(]+ (SELECT|WITH|VALUES)\b )
        """,
        SqlStatement.Options | RegexOptions.IgnorePatternWhitespace | RegexOptions.Singleline)]
    private static partial Regex Executing();

    [GeneratedRegex(@"\$[0-9]", SqlStatement.Options)]
    private static partial Regex Parameter();

    [GeneratedRegex(@"(\b|_)(ROLE|USER|GROUP|GRANT)(\b|_)", SqlStatement.Options)]
    private static partial Regex RoleWord();
}

/// <summary>What happens to a statement, from the mildest to the strictest.</summary>
internal enum Treatment
{
    Pass,
    Check,
    Refuse,
}
