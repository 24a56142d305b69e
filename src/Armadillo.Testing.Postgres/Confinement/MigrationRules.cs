using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>
/// Decides what happens to each statement of a migration on an existing server. Most can only affect their own database, and pass. Those
/// that may affect objects of the whole server run inside a check that undoes them if they do. Those that cannot be undone are refused.
/// </summary>
/// <param name="run">Identifies the run, for the marks of the roles that the migrations create.</param>
internal sealed partial class MigrationRules(string run)
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture | RegexOptions.CultureInvariant;

    /// <summary>The functions and procedures that the migrations have defined, and whose calls do not simply pass.</summary>
    private readonly ConcurrentDictionary<string, Treatment> _routines = new(StringComparer.OrdinalIgnoreCase);

    private enum Treatment
    {
        Pass,
        Check,
        Refuse,
    }

    /// <summary>Returns what the server gets in place of a text. It has as many statements, so that the client's protocol holds.</summary>
    /// <param name="sql">What the client has sent.</param>
    /// <param name="isOwnDatabase">Whether the session is in the migration's database. Elsewhere, it may only read.</param>
    public string Apply(string sql, bool isOwnDatabase)
    {
        var parts = new List<string>();
        foreach (var statement in SqlStatement.Split(sql))
        {
            var treatment = isOwnDatabase || Reading().IsMatch(statement.Code) ? Classify(statement.Code) : Treatment.Refuse;
            parts.Add(treatment switch
            {
                Treatment.Check => GuardStatements.BuildCheck(statement.Text, run),
                Treatment.Refuse => GuardStatements.BuildRefusal(statement.Code),
                _ => statement.Text,
            });
        }

        return string.Join(';', parts);
    }

    private Treatment Classify(string code)
    {
        if (Irreversible().IsMatch(code))
        {
            return Treatment.Refuse;
        }

        if (RoutineDefinition().Match(code) is { Success: true } definition)
        {
            var body = code[definition.Length..];
            _routines[definition.Groups["name"].Value] = ClassifyBody(body);
            return Treatment.Pass;
        }

        switch (FirstWord().Match(code).Value.ToUpperInvariant())
        {
            case "DO":
                // Dynamic SQL may do anything, but a block that ends transactions cannot run inside another one.
                var treatment = ClassifyBody(code);
                return treatment == Treatment.Pass && !TransactionEnd().IsMatch(code) ? Treatment.Check : treatment;
            case "SELECT" or "WITH" or "CALL":
                // The check can neither pass parameters on nor return rows. Callers of such routines rarely need either.
                var ofCalls = ClassifyCalls(code);
                return ofCalls == Treatment.Check && Parameter().IsMatch(code) ? Treatment.Refuse : ofCalls;
            case "GRANT" or "REVOKE" or "COMMENT" or "SECURITY":
                return SharedObjectChange().IsMatch(code) ? Treatment.Check : Treatment.Pass;
            default:
                return SharedObjectChange().Match(code) is { Success: true, Index: 0 } ? Treatment.Check : Treatment.Pass;
        }
    }

    private Treatment ClassifyBody(string body)
    {
        var treatment = ClassifyCalls(body);
        return treatment == Treatment.Pass && SharedObjectChange().IsMatch(body) ? Treatment.Check : treatment;
    }

    private Treatment ClassifyCalls(string code)
    {
        var strictest = Treatment.Pass;
        foreach (var name in Call().Matches(code).Select(call => call.Groups["name"].Value))
        {
            var treatment = OutsideFunction().IsMatch(name) ? Treatment.Refuse : _routines.GetValueOrDefault(name);
            if (treatment > strictest)
            {
                strictest = treatment;
            }
        }

        return strictest;
    }

    [GeneratedRegex("^[a-z]+", Options)]
    private static partial Regex FirstWord();

    /// <summary>What tools send to find out whether their database exists, and what pools send when they take a connection back.</summary>
    [GeneratedRegex(@"^($|(SELECT|SHOW|SET|RESET|DISCARD|CLOSE|UNLISTEN|DEALLOCATE|BEGIN|COMMIT|ROLLBACK)\b)", Options)]
    private static partial Regex Reading();

    [GeneratedRegex(@"^((CREATE|DROP)\s+(DATABASE|TABLESPACE)|ALTER\s+SYSTEM)\b", Options)]
    private static partial Regex Irreversible();

    [GeneratedRegex(
        @"^(dblink(_exec|_connect|_connect_u)?|pg_(terminate|cancel)_backend|pg_drop_replication_slot|pg_promote)$", Options)]
    private static partial Regex OutsideFunction();

    /// <summary>GRANT and REVOKE without ON concern the members of a role.</summary>
    [GeneratedRegex(
        """
        \b( (CREATE|ALTER|DROP) \s+ (ROLE|USER|GROUP|DATABASE|TABLESPACE)\b
          | (DROP|REASSIGN) \s+ OWNED\b
          | ON \s+ (ROLE|DATABASE|TABLESPACE|PARAMETER)\b
          | (GRANT|REVOKE)\b (?![^;]{0,1000}\sON\s)
          | (UPDATE|DELETE\s+FROM|INSERT\s+INTO) \s+ (ONLY\s+)? "?pg_ )
        """,
        Options | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex SharedObjectChange();

    [GeneratedRegex("""^CREATE\s+(OR\s+REPLACE\s+)?(FUNCTION|PROCEDURE)\s[^(]*?\b(?<name>\w+)"?\s*\(""", Options)]
    private static partial Regex RoutineDefinition();

    [GeneratedRegex("""\b(?<name>\w+)"?\s*\(""", Options)]
    private static partial Regex Call();

    [GeneratedRegex(@"\$[0-9]", Options)]
    private static partial Regex Parameter();

    [GeneratedRegex(@"\b(COMMIT|ROLLBACK)\b", Options)]
    private static partial Regex TransactionEnd();
}
