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
        var routine = new Routine(SharedObjects.IsChangedByBody(body), [.. FindCalls(body)]);
        _routines.AddOrUpdate(definition.Groups["name"].Value, routine, (_, earlier) => earlier.Combine(routine));
        return true;
    }

    public Treatment ClassifyBlock(SqlStatement block)
    {
        var body = ReadBody(block);
        var treatment = ClassifyCalls(body);

        // Dynamic SQL may do anything, but a block that ends transactions cannot run inside another one.
        var isUnknown = DynamicSql().IsMatch(body) && !TransactionEnd().IsMatch(body);
        return treatment == Treatment.Pass && (isUnknown || SharedObjects.IsChangedByBody(body)) ? Treatment.Check : treatment;
    }

    /// <summary>Returns the strictest treatment that the routines need which some code calls, directly or through others.</summary>
    public Treatment ClassifyCalls(string code)
    {
        var treatment = Treatment.Pass;
        var visited = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var pending = new Queue<string>(FindCalls(code));
        while (pending.TryDequeue(out var name))
        {
            if (OutsideFunction().IsMatch(name))
            {
                return Treatment.Refuse;
            }

            if (_routines.TryGetValue(name, out var routine) && visited.Add(name))
            {
                routine.Calls.ForEach(pending.Enqueue);
                if (routine.ChangesSharedObjects)
                {
                    treatment = Treatment.Check;
                }
            }
        }

        return treatment;
    }

    private static IEnumerable<string> FindCalls(string code) => Call().Matches(code).Select(call => call.Groups["name"].Value).Distinct();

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

    [GeneratedRegex("""\bCREATE\s+(OR\s+REPLACE\s+)?(FUNCTION|PROCEDURE)\s[^(]*?\b(?<name>\w+)"?\s*\(""", SqlStatement.Options)]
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

    [GeneratedRegex(@"\b(COMMIT|ROLLBACK)\b", SqlStatement.Options)]
    private static partial Regex TransactionEnd();

    private sealed record Routine(bool ChangesSharedObjects, List<string> Calls)
    {
        public Routine Combine(Routine other) => new(ChangesSharedObjects || other.ChangesSharedObjects, [.. Calls.Union(other.Calls)]);
    }
}
