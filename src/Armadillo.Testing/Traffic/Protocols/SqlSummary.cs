namespace Armadillo.Testing.Protocols;

/// <summary>The operation of one SQL statement, and its name, such as <c>INSERT orders</c>.</summary>
internal sealed record SqlSummary(StatementOperation Operation, string Name)
{
    private static readonly string[] _modifiers =
        ["INTO", "FROM", "ONLY", "IGNORE", "LOW_PRIORITY", "HIGH_PRIORITY", "QUICK", "TABLE", "IF", "NOT", "EXISTS"];

    /// <inheritdoc cref="RequestStatement.Routine"/>
    public string? Routine { get; init; }

    public static SqlSummary Of(List<string> tokens)
    {
        var start = Math.Max(0, tokens.FindIndex(token => token != "("));
        var verb = GetWord(tokens, start);
        var second = GetWord(tokens, start + 1);
        switch (verb)
        {
            case "BEGIN" when second != "NOT":
            case "START" when second == "TRANSACTION":
                return new(StatementOperation.Begin, HasWord(tokens, "SNAPSHOT") ? "BEGIN WITH SNAPSHOT" : "BEGIN");
            case "COMMIT" or "END" when second != "PREPARED":
            case "PREPARE" when second == "TRANSACTION":
                return new(StatementOperation.Commit, "COMMIT");
            case "ROLLBACK" when HasWord(tokens, "TO"):
                return new(StatementOperation.Lock, "ROLLBACK TO SAVEPOINT");
            case "ROLLBACK" or "ABORT" when second != "PREPARED":
                return new(StatementOperation.Rollback, "ROLLBACK");
            case "SET" when second is not ("STATEMENT" or "GLOBAL" or "PERSIST") && !HasWord(tokens, "SELECT") && FindCall(tokens) is null:
            case "SAVEPOINT" or "RELEASE" or "RESET" or "DISCARD" or "DEALLOCATE" or "PREPARE" or "LISTEN" or "UNLISTEN" or "USE":
            case "CLOSE" or "SHOW":
                return new(StatementOperation.Session, verb);
            case "SELECT" when second == "PG_ADVISORY_UNLOCK_ALL":
                // A pool sends this instead of DISCARD ALL, and only on those connections that have prepared statements.
                return new(StatementOperation.Session, verb);
            case "LOCK" or "UNLOCK":
                return new(StatementOperation.Lock, verb);
            case "INSERT" or "UPDATE" or "DELETE" or "MERGE" or "REPLACE":
                return new(StatementOperation.Write, NameWithTarget(tokens, start));
            case "COPY" when second != "(" && HasWord(tokens, "FROM"):
                return new(StatementOperation.Write, NameWithTarget(tokens, start));
            case "SELECT" or "WITH" or "VALUES" or "TABLE" or "COPY" or "DECLARE" or "FETCH" or "MOVE" or "EXPLAIN" or "DESCRIBE":
                return OfQuery(tokens, verb);
            case "CALL":
                return new(StatementOperation.Unknown, NameWithTarget(tokens, start)) { Routine = FindTarget(tokens, start) };
            case "EXECUTE" or "TRUNCATE" or "NOTIFY":
                return new(StatementOperation.Unknown, NameWithTarget(tokens, start));
            case "CREATE" or "ALTER" or "DROP":
                return new(StatementOperation.Unknown, $"{verb} {second}");
            default:
                return new(StatementOperation.Unknown, verb);
        }
    }

    /// <summary>Returns whether a statement calls a function that may write.</summary>
    public static bool HasCall(List<string> tokens) => FindCall(tokens) is not null;

    /// <summary>
    /// Returns whether a word begins a change of the table after it, unlike that of <c>FOR UPDATE</c> or <c>DO UPDATE</c>.
    /// </summary>
    public static bool IsWritingVerb(List<string> tokens, int index)
    {
        var previous = index > 0 ? GetWord(tokens, index - 1) : "";
        return GetWord(tokens, index) switch
        {
            "INSERT" or "UPDATE" or "DELETE" or "MERGE" => previous is not ("FOR" or "KEY" or "DO" or "THEN" or "." or "ON"),
            "REPLACE" or "COPY" or "TRUNCATE" => index == 0,
            _ => false,
        };
    }

    /// <summary>Returns the name after a word, without its schema; null when there is none.</summary>
    public static string? FindTable(List<string> tokens, int word)
    {
        var index = word + 1;
        while (_modifiers.Contains(GetWord(tokens, index)))
        {
            index++;
        }

        while (GetWord(tokens, index + 1) == ".")
        {
            index += 2;
        }

        return index < tokens.Count && SqlTokens.IsName(tokens[index]) ? tokens[index].TrimStart('"') : null;
    }

    public static bool HasWord(List<string> tokens, string word) => tokens.Contains(word, StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the functions that may write.</summary>
    public static IEnumerable<string> ListCalls(List<string> tokens)
    {
        var from = tokens.FindIndex(token => token.Equals("FROM", StringComparison.OrdinalIgnoreCase));
        var hasTable = IsWritingVerb(tokens, 0) || (from >= 0 && GetWord(tokens, from + 2) != "(");
        for (var index = 1; index + 1 < tokens.Count; index++)
        {
            if (tokens[index + 1] != "(" || !SqlTokens.IsName(tokens[index]) || IsNoFunction(tokens, index))
            {
                continue;
            }

            var name = tokens[index].TrimStart('"');
            var isInOwnSchema = index > 1 && tokens[index - 1] == "." && GetWord(tokens, index - 2).TrimStart('"') != "PG_CATALOG";
            if (isInOwnSchema || (!SqlFunctions.IsHarmless(name, hasTable) && !SqlFunctions.IsLock(name)))
            {
                yield return name;
            }
        }
    }

    /// <summary>Returns whether the word before a parenthesis is a type, an alias, a table or a keyword.</summary>
    private static bool IsNoFunction(List<string> tokens, int index) => GetWord(tokens, index - 1) switch
    {
        "AS" or ":" or ")" or "WITH" or "RECURSIVE" or "COPY" or "INTO" or "FETCH" or "ORDINALITY" => true,
        "SIMILAR" => GetWord(tokens, index) == "TO",
        "." => index > 2 && GetWord(tokens, index - 3) == "INTO",
        "," => NamesSubquery(tokens, index),
        _ => false,
    };

    /// <summary>Recognizes <c>b</c> in <c>WITH a AS (…), b (x, y) AS (SELECT …)</c>. After a call, <c>AS (</c> defines columns.</summary>
    private static bool NamesSubquery(List<string> tokens, int name)
    {
        var index = name + 2;
        while (GetWord(tokens, index + 1) == "," && SqlTokens.IsName(tokens[index]))
        {
            index += 2;
        }

        if (GetWord(tokens, index + 1) != ")" || GetWord(tokens, index + 2) != "AS")
        {
            return false;
        }

        return (GetWord(tokens, index + 3), GetWord(tokens, index + 4), GetWord(tokens, index + 5))
            is ("(", "SELECT" or "WITH" or "TABLE" or "(", _) or ("(", "VALUES", "(") or ("MATERIALIZED", "(", _)
            or ("NOT", "MATERIALIZED", "(");
    }

    private static SqlSummary OfQuery(List<string> tokens, string verb)
    {
        var isLocking = false;
        for (var index = 1; index < tokens.Count; index++)
        {
            var word = GetWord(tokens, index);
            var previous = GetWord(tokens, index - 1);
            if (word is "UPDATE" or "SHARE" && previous is "FOR" or "KEY" or "IN")
            {
                isLocking = true;
            }
            else if (word is "INSERT" or "UPDATE" or "DELETE" or "MERGE" && previous != ".")
            {
                // The response counts the rows of the outer statement only.
                var isOuter = verb == "WITH" && previous == ")";
                return new(isOuter ? StatementOperation.Write : StatementOperation.Unknown, NameWithTarget(tokens, index));
            }
            else if (word == "INTO" && GetWord(tokens, index + 1) != "@")
            {
                return new(StatementOperation.Unknown, $"SELECT {NameWithTarget(tokens, index)}");
            }

            isLocking |= SqlFunctions.IsLock(word);
        }

        if (FindCall(tokens) is { } function)
        {
            return new(StatementOperation.Unknown, $"SELECT {function}()") { Routine = $"{function}()" };
        }

        var from = tokens.FindIndex(token => token.Equals("FROM", StringComparison.OrdinalIgnoreCase));
        var name = $"SELECT {(from < 0 ? "" : FindTarget(tokens, from))}".TrimEnd();
        return new(isLocking ? StatementOperation.Lock : StatementOperation.Read, name);
    }

    private static string? FindCall(List<string> tokens) => ListCalls(tokens).FirstOrDefault();

    private static string NameWithTarget(List<string> tokens, int verb) => $"{GetWord(tokens, verb)} {FindTarget(tokens, verb)}".TrimEnd();

    private static string FindTarget(List<string> tokens, int word) => RequestNames.Generalize(FindTable(tokens, word) ?? "");

    private static string GetWord(List<string> tokens, int index) => index < tokens.Count ? tokens[index].ToUpperInvariant() : "";
}
