using System.Collections.Concurrent;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Postgres.Confinement;

/// <summary>Follows the functions and procedures that migrations define, to tell what a call or a DO block may do.</summary>
internal sealed partial class RoutineEffects
{
    /// <summary>By name. Overloads and namesakes in other schemas share an entry.</summary>
    private readonly ConcurrentDictionary<string, Routine> _routines = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Remembers the routine that a statement defines, also one such as <c>IF … THEN CREATE FUNCTION</c> in a block.</summary>
    /// <returns>Whether it defines one.</returns>
    public bool TryDefine(SqlStatement statement)
    {
        var definition = Definition().Match(statement.Code);
        if (!definition.Success)
        {
            return false;
        }

        // A body in standard SQL has no quotes.
        var body = $"{statement.Code[(definition.Index + definition.Length)..]};{ReadBody(statement)}";
        var hasResult = definition.Groups["function"].Success ? !VoidResult().IsMatch(statement.Code) : Output().IsMatch(statement.Code);
        var routine = new Routine(SharedObjects.IsChangedByBody(body), TransactionEnd().IsMatch(body), hasResult, [.. FindCalls(body)]);
        _routines.AddOrUpdate(definition.Groups["name"].Value, routine, (_, earlier) => earlier.Combine(routine));
        return true;
    }

    public Treatment ClassifyBlock(SqlStatement block)
    {
        var body = ReadBody(block);
        var treatment = ClassifyCalls(body);

        // Dynamic SQL may do anything, but a block that ends transactions cannot run inside another one.
        var isUnknown = DynamicSql().IsMatch(body) && !EndsTransactions(block);
        return treatment == Treatment.Pass && (isUnknown || SharedObjects.IsChangedByBody(body)) ? Treatment.Check : treatment;
    }

    /// <summary>Returns the strictest treatment that the routines need which some code calls, directly or through others.</summary>
    public Treatment ClassifyCalls(string code)
    {
        var names = FindAllCalls(code);
        if (names.Any(OutsideFunction().IsMatch))
        {
            return Treatment.Refuse;
        }

        return FindRoutines(names).Any(routine => routine.ChangesSharedObjects) ? Treatment.Check : Treatment.Pass;
    }

    /// <summary>Whether a block or a call commits or rolls back, itself or in a procedure.</summary>
    public bool EndsTransactions(SqlStatement statement)
    {
        var code = statement.Code.StartsWith("DO", StringComparison.OrdinalIgnoreCase) ? ReadBody(statement) : statement.Code;
        return TransactionEnd().IsMatch(code) || FindRoutines(FindAllCalls(code)).Any(routine => routine.EndsTransactions);
    }

    /// <summary>Whether a statement only calls one routine that returns nothing.</summary>
    public bool IsCallWithoutResult(string code) =>
        SingleCall().Match(code) is { Success: true } call
        && _routines.GetValueOrDefault(call.Groups["name"].Value) is { HasResult: false };

    private static IEnumerable<string> FindCalls(string code) => Call().Matches(code).Select(call => call.Groups["name"].Value).Distinct();

    private IEnumerable<Routine> FindRoutines(HashSet<string> names) => names.Select(_routines.GetValueOrDefault).OfType<Routine>();

    /// <summary>Returns the names of what some code calls, directly or through the routines of the migrations.</summary>
    private HashSet<string> FindAllCalls(string code)
    {
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var pending = new Queue<string>(FindCalls(code));
        while (pending.TryDequeue(out var name))
        {
            if (names.Add(name) && _routines.TryGetValue(name, out var routine))
            {
                routine.Calls.ForEach(pending.Enqueue);
            }
        }

        return names;
    }

    /// <summary>Returns the code that a quoted body runs. Its strings count as code only if the body has dynamic SQL.</summary>
    private string ReadBody(SqlStatement owner)
    {
        var statements = owner.Strings.SelectMany(SqlStatement.Split).ToList();
        var isDynamic = statements.Exists(statement => DynamicSql().IsMatch(statement.Code));
        var body = new StringBuilder();
        foreach (var statement in statements)
        {
            if (TryDefine(statement))
            {
                continue;
            }

            body.Append(statement.Code).Append(';');
            if (isDynamic)
            {
                body.AppendJoin(' ', statement.Strings).Append(';');
            }
        }

        return body.ToString();
    }

    [GeneratedRegex(
        """\bCREATE\s+(OR\s+REPLACE\s+)?((?<function>FUNCTION)|PROCEDURE)\s[^(]*?\b(?<name>\w+)"?\s*\(""",
        SqlStatement.Options)]
    private static partial Regex Definition();

    [GeneratedRegex("""\b(?<name>\w+)"?\s*\(""", SqlStatement.Options)]
    private static partial Regex Call();

    [GeneratedRegex(
        "^(dblink(_exec|_connect|_connect_u)?|pg_(terminate|cancel)_backend|pg_(create_physical|drop)_replication_slot|pg_promote)$",
        SqlStatement.Options)]
    private static partial Regex OutsideFunction();

    /// <summary>Not the EXECUTE of a trigger or of a privilege.</summary>
    [GeneratedRegex(@"\bEXECUTE\b(?!\s+(FUNCTION|PROCEDURE|ON)\b)", SqlStatement.Options)]
    private static partial Regex DynamicSql();

    [GeneratedRegex(@"(^|;|\b(BEGIN|THEN|ELSE|LOOP)\s)\s*(COMMIT|ROLLBACK)\b", SqlStatement.Options)]
    private static partial Regex TransactionEnd();

    [GeneratedRegex(@"\bRETURNS\s+(pg_catalog\.)?void\b", SqlStatement.Options)]
    private static partial Regex VoidResult();

    [GeneratedRegex(@"\b(IN)?OUT\b", SqlStatement.Options)]
    private static partial Regex Output();

    /// <summary>The group <c>open</c> balances the parentheses of the arguments.</summary>
    [GeneratedRegex(
        """^(SELECT|CALL)\s+([\w"]+\.)?"?(?<name>\w+)"?\s*\((?>[^()]+|(?<open>\()|(?<-open>\)))*(?(open)(?!))\)\s*(FROM\b|$)""",
        SqlStatement.Options)]
    private static partial Regex SingleCall();

    private sealed record Routine(bool ChangesSharedObjects, bool EndsTransactions, bool HasResult, List<string> Calls)
    {
        public Routine Combine(Routine other) => new(
            ChangesSharedObjects || other.ChangesSharedObjects,
            EndsTransactions || other.EndsTransactions,
            HasResult || other.HasResult,
            [.. Calls.Union(other.Calls)]);
    }
}
