using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Protocols;

/// <summary>Finds the effects without rows in the statements of one connection, or in the source of one routine.</summary>
/// <param name="dialect">The dialect of the server.</param>
internal sealed class SqlEffectReader(SqlDialect dialect)
{
    private const string DynamicSql = "dynamic SQL";

    /// <summary>Limits how deep statements are followed into the strings of others.</summary>
    private const int MaxDepth = 4;

    private const int MaxPreparedCount = 1000;

    private static readonly HashSet<string> _functions =
    [
        "SETVAL", "LO_CREAT", "LO_CREATE", "LO_EXPORT", "LO_FROM_BYTEA", "LO_IMPORT", "LO_PUT", "LO_TRUNCATE", "LO_TRUNCATE64", "LO_UNLINK",
        "LOWRITE", "DBLINK_EXEC", "PG_LOGICAL_EMIT_MESSAGE",
    ];

    private readonly SqlDefinitions _definitions = new();

    /// <summary>The statements that <c>PREPARE</c> has named.</summary>
    private readonly Dictionary<string, SqlEffects> _prepared = [];

    /// <summary>Reads a statement of a client.</summary>
    /// <param name="tokens">Its tokens, with the strings.</param>
    /// <param name="effects">Gets what it does.</param>
    public void ReadStatement(List<string> tokens, SqlEffects effects) => ReadStatement(tokens, isRoutine: false, depth: 0, effects);

    /// <summary>Reads the body of a function, a procedure or a trigger.</summary>
    public SqlEffects ReadRoutine(string source) => Read(source, isRoutine: true, depth: 0);

    /// <summary>Returns the names of the effects, without those on the temporary tables that are known by now.</summary>
    public List<string> ListLasting(SqlEffects effects) => effects.ListLasting(_definitions.Temporary);

    private static string NameNotification(string? channel) => $"NOTIFY {RequestNames.Generalize(channel ?? "")}".TrimEnd();

    private static string Normalize(string token) => token.TrimStart('"').ToLowerInvariant();

    /// <summary>Adds the calls and the writes, which may stand anywhere in a statement.</summary>
    private static void ReadEntries(List<string> tokens, string[] words, int start, SqlEffects effects)
    {
        var writes = SqlWrite.FindAll(tokens, start);
        string? table = null;
        for (var index = 0; index < words.Length; index++)
        {
            var word = words[index];
            var previous = index > 0 ? words[index - 1] : "";
            if (word is "INSERT" or "UPDATE" or "DELETE" && previous is "DO" or "KEY" or "THEN" && table is not null)
            {
                // An upsert or a merge has named its table before.
                effects.Add(new SqlEntry(word, table));
            }
            else if (writes.GetValueOrDefault(index) is { Tables: [var first, ..] } write)
            {
                ReadWrite(tokens, write, effects);
                table = Normalize(first);
            }
            else if (index == start && word == SqlEntry.Call && SqlSummary.FindTable(tokens, index) is { } procedure)
            {
                effects.Add(new SqlEntry(word, Normalize(procedure)));
            }

            if (words.ElementAtOrDefault(index + 1) == "(" && SqlTokens.IsName(word) && previous != "INTO")
            {
                ReadCall(tokens, index, effects);
            }
        }
    }

    private static void ReadWrite(List<string> tokens, SqlWrite write, SqlEffects effects)
    {
        string[] events = write.Verb switch
        {
            "INSERT" or "UPDATE" or "DELETE" or "TRUNCATE" => [write.Verb],
            "REPLACE" => ["INSERT", "DELETE"],
            "LOAD" => ["INSERT"],
            "COPY" when SqlSummary.HasWord(tokens, "FROM") => ["INSERT"],
            _ => [],
        };
        foreach (var table in write.Tables)
        {
            Array.ForEach(events, verb => effects.Add(new SqlEntry(verb, Normalize(table))));
        }
    }

    private static void ReadCall(List<string> tokens, int index, SqlEffects effects)
    {
        var function = Normalize(tokens[index]);
        if (function == "pg_notify")
        {
            var isLiteral = tokens.ElementAtOrDefault(index + 3) is "," or ":";
            effects.Add(NameNotification(isLiteral ? SqlTokens.GetText(tokens[index + 2]) : null));
        }
        else if (_functions.Contains(function.ToUpperInvariant()))
        {
            effects.Add($"{function}()");
        }
        else
        {
            effects.Add(new SqlEntry(SqlEntry.Call, function));
        }
    }

    /// <summary>Returns the name of a statement that has an effect whatever its further words are.</summary>
    private static string? NameCommand(string[] words) => words switch
    {
        [_, ":" or "=" or "." or "[", ..] => null,
        ["NOTIFY", var channel, ..] => NameNotification(Normalize(channel)),
        ["GRANT" or "REVOKE", ..] or ["COMMENT", "ON", ..] => words[0],
        ["REFRESH", "MATERIALIZED", ..] => "REFRESH MATERIALIZED VIEW",
        ["RENAME", "TABLE" or "TABLES" or "USER", ..] or ["SET", "GLOBAL" or "PERSIST", ..] => $"{words[0]} {words[1]}",
        ["SECURITY", "LABEL", ..] or ["REASSIGN", "OWNED", ..] => $"{words[0]} {words[1]}",
        ["IMPORT", "FOREIGN", ..] => "IMPORT FOREIGN SCHEMA",
        _ => null,
    };

    private SqlEffects Read(string sql, bool isRoutine, int depth)
    {
        var effects = new SqlEffects();
        foreach (var tokens in SqlTokens.Split(sql, dialect, keepsStrings: true))
        {
            ReadStatement(tokens, isRoutine, depth, effects);
        }

        return effects;
    }

    private SqlEffects ReadString(string token, bool isRoutine, int depth)
    {
        if (depth < MaxDepth && SqlTokens.GetText(token) is { } sql)
        {
            return Read(sql, isRoutine, depth + 1);
        }

        var unknown = new SqlEffects();
        unknown.Add(DynamicSql);
        return unknown;
    }

    private void ReadStatement(List<string> tokens, bool isRoutine, int depth, SqlEffects effects)
    {
        string[] all = [.. tokens.Select(token => SqlTokens.IsName(token) ? token.ToUpperInvariant() : token)];
        var start = SqlBlocks.FindStart(all);
        var words = all[start..];
        switch (words)
        {
            case ["PREPARE", var name, "FROM", .. var text]:
                Prepare(name, ReadString(text is [var only] ? only : SqlTokens.Value, isRoutine: false, depth));
                return;
            case ["PREPARE", var name, ..] when !isRoutine:
                var prepared = new SqlEffects();
                ReadEntries(tokens, all, start, prepared);
                Prepare(name, prepared);
                return;
            case ["EXECUTE", "IMMEDIATE", .. var text]:
                var isLiteral = text is [_] or [_, "USING", ..];
                effects.Add(ReadString(isLiteral ? text[0] : SqlTokens.Value, isRoutine: false, depth));
                break;
            case ["EXECUTE", var name, ..] when _prepared.TryGetValue(name, out var known):
                effects.Add(known);
                break;
            case ["EXECUTE", ..]:
                effects.Add(DynamicSql);
                break;
            case ["DO", ..] when dialect.DoRunsCodeBlock:
                var body = words.FirstOrDefault(word => SqlTokens.GetText(word) is not null);
                effects.Add(ReadString(body ?? SqlTokens.Value, isRoutine: true, depth));
                break;
            case ["DROP", "PREPARE", ..]:
            case ["EXPLAIN", ..] when !words.Contains("ANALYZE"):
                return;
            case ["CREATE" or "ALTER" or "DROP", _, ..]:
                _definitions.Read(words, effects);
                break;
            case ["SELECT" or "WITH", ..]:
                ReadQuery(words, isRoutine, effects);
                break;
            case var _ when NameCommand(words) is { } command:
                effects.Add(command);
                return;
        }

        if (isRoutine && all.Zip(all.Skip(1)).Any(pair => pair is ("QUERY" or "IN" or "FOR", "EXECUTE")))
        {
            effects.Add(DynamicSql);
        }

        ReadEntries(tokens, all, start, effects);
    }

    /// <summary>In a routine, <c>INTO</c> sets variables.</summary>
    private void ReadQuery(string[] words, bool isRoutine, SqlEffects effects)
    {
        for (var index = 1; index + 1 < words.Length; index++)
        {
            if (words[index] != "INTO" || words[index - 1] is "INSERT" or "MERGE" or "." or "AS")
            {
                continue;
            }

            if (!dialect.SelectIntoCreatesTable && words[index + 1] is "OUTFILE" or "DUMPFILE")
            {
                effects.Add($"SELECT INTO {words[index + 1]}");
            }
            else if (dialect.SelectIntoCreatesTable && !isRoutine)
            {
                _definitions.ReadInto(words[(index + 1)..], effects);
            }
        }
    }

    private void Prepare(string name, SqlEffects effects)
    {
        if (_prepared.Count >= MaxPreparedCount)
        {
            _prepared.Clear();
        }

        _prepared[name] = effects;
    }
}
