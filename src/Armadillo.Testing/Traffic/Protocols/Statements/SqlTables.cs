using System.Collections.ObjectModel;
using System.Text;
using static Armadillo.Testing.Protocols.SqlClauses;

namespace Armadillo.Testing.Protocols;

/// <summary>Finds the tables of one SQL statement, with the filter and the written values of each.</summary>
internal sealed class SqlTables
{
    /// <summary>Each clause may take a pass over the statement, so their number is limited.</summary>
    private const int MaxClauses = 100;

    private const int MaxFilterLength = 16_000;
    private const int MaxValueLengthInFilter = 200;

    private static readonly string[] _clauseEnds = ["RETURNING", "ORDER", "GROUP", "LIMIT", "FOR", "UNION"];

    private static readonly string[] _tableListEnds =
        [.. _clauseEnds, "WHERE", "HAVING", "WINDOW", "EXCEPT", "INTERSECT", "INTO", "UPDATE", "INSERT"];

    private readonly List<SqlTerm> _terms;
    private readonly Dictionary<int, SqlWrite> _writes;

    /// <summary>The words that a table follows in the join of an UPDATE or DELETE, which has been read as a whole.</summary>
    private readonly HashSet<int> _joined = [];

    public SqlTables(List<SqlTerm> terms, StatementOperation operation)
    {
        _terms = terms;
        _writes = SqlWrite.FindAll(terms.ConvertAll(term => term.Word));
        var clauses = FindClauses().Take(MaxClauses + 1).ToList();
        Accesses = [.. clauses.Take(MaxClauses).SelectMany(clause => WithSchemas(ReadClause(clause, operation), clause))];
        IsComplete = clauses.Count <= MaxClauses;
    }

    public List<TableAccess> Accesses { get; }

    /// <summary>Whether all clauses were read.</summary>
    public bool IsComplete { get; }

    /// <summary>Returns the value of an expression that the client has decided, perhaps with a cast; null for any other.</summary>
    private static string? FindLiteral(List<SqlTerm> expression) => expression switch
    {
        [{ Value: { } value }] => value.Text,
        [{ Value: { } value }, { Word: ":" }, .. var type] when type.TrueForAll(IsPartOfType) => value.Text,
        _ => null,
    };

    private static bool IsPartOfType(SqlTerm term) => term.IsName || term.Nesting != 0 || term.Word is ":" or "." or "," or SqlTokens.Value;

    /// <summary>Reads <c>alias.column = expression</c>; null for anything else.</summary>
    private static Equation? ReadEquation(List<SqlTerm> terms) => terms switch
    {
        [{ IsName: true } column, { Word: "=" }, .. var expression] => new Equation(column.Name, expression),
        [_, { Word: "." }, { IsName: true } column, { Word: "=" }, .. var expression] => new Equation(column.Name, expression),
        _ => null,
    };

    private static Dictionary<string, string> ListLiterals(IEnumerable<Equation> equations)
    {
        var literals = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var equation in equations)
        {
            if (FindLiteral(equation.Expression) is { } literal)
            {
                literals[equation.Column] = literal;
            }
        }

        return literals;
    }

    private static TableAccess WithEquations(TableAccess access, List<Equation> equations) =>
        access with { Columns = equations.ConvertAll(equation => equation.Column), Values = ListLiterals(equations) };

    /// <summary>Writes a filter without what only its spelling decides; null when it is too long.</summary>
    private static string? WriteFilter(List<SqlTerm> filter)
    {
        var text = new StringBuilder();
        foreach (var term in filter.TakeWhile(_ => text.Length <= MaxFilterLength))
        {
            var value = term.Value?.Text;
            var word = value is null ? term.Name.ToLowerInvariant() : $"'{RequestNames.Cut(value, MaxValueLengthInFilter)}'";
            text.Append(text.Length > 0 ? " " : "").Append(word);
        }

        return text.Length > MaxFilterLength ? null : text.ToString();
    }

    /// <summary>Returns the positions of the words that a table follows.</summary>
    private IEnumerable<int> FindClauses()
    {
        // Some functions separate their arguments with FROM or USING.
        var areArguments = new Stack<bool>([false]);
        foreach (var (index, term) in _terms.Index())
        {
            if (term.Nesting > 0)
            {
                areArguments.Push(Is(index - 1, "EXTRACT", "SUBSTRING", "TRIM", "OVERLAY", "CONVERT"));
            }
            else if (term.Nesting < 0 && areArguments.Count > 1)
            {
                areArguments.Pop();
            }
            else if (term.IsAny("FROM", "JOIN", "USING") && !areArguments.Peek() && !Is(index - 1, "DELETE", "DISTINCT"))
            {
                // COPY takes its rows from a file.
                if (areArguments.Count > 1 || !Is(0, "COPY"))
                {
                    yield return index;
                }
            }
            else if (_writes.ContainsKey(index) || IsStraightJoin(index) || (index == 0 && term.Is("TABLE")))
            {
                yield return index;
            }
        }
    }

    private IEnumerable<TableAccess> ReadClause(int start, StatementOperation operation)
    {
        if (_joined.Contains(start))
        {
            return [];
        }

        if (!_writes.TryGetValue(start, out var write))
        {
            var tables = ListTables(start);
            var read = WithFilter(new TableAccess(TableAccessKind.Read, ""), start);
            return tables.Select(table => read with { Table = table });
        }

        if (write.Join is { } joined)
        {
            return ReadJoinedWrite(joined, start);
        }

        var accesses = write.Tables.Select(table => new TableAccess(TableAccessKind.OtherWrite, table) { Filter = "" });
        return accesses.Select(access => write.Verb switch
        {
            "INSERT" => WithInsertedValues(access with { Kind = TableAccessKind.Insert }, start),
            "UPDATE" => WithAssignments(WithFilter(access with { Kind = TableAccessKind.Update }, start), start),
            "DELETE" => WithFilter(access with { Kind = TableAccessKind.Delete }, start),
            "COPY" when operation == StatementOperation.Read => access with { Kind = TableAccessKind.Read },
            _ => access,
        });
    }

    private IEnumerable<TableAccess> WithSchemas(IEnumerable<TableAccess> accesses, int start)
    {
        // A clause may name equal tables of several schemas.
        var positions = new Dictionary<string, int>();
        foreach (var access in accesses)
        {
            var index = positions.Count < MaxClauses ? positions.GetValueOrDefault(access.Table, start) + 1 : _terms.Count;
            while (index < _terms.Count && (_terms[index].Name != access.Table || Is(index + 1, ".")))
            {
                index++;
            }

            positions[access.Table] = index;
            yield return index < _terms.Count && Is(index - 1, ".") ? access with { Schema = _terms[index - 2].Name } : access;
        }
    }

    private List<TableAccess> ReadJoinedWrite(SqlJoinedWrite joined, int verb)
    {
        var depth = 0;
        for (var index = verb + 1; index < joined.End; index++)
        {
            depth += _terms[index].Nesting;
            if (depth == 0)
            {
                _joined.Add(index);
            }
        }

        var isUpdate = Is(verb, "UPDATE");
        var write = WithFilter(new TableAccess(isUpdate ? TableAccessKind.Update : TableAccessKind.Delete, ""), verb);
        if (joined.Written.Count + joined.Read.Count > 1)
        {
            write = write with { Conditions = ReadOnlyDictionary<string, string>.Empty, HasFurtherCondition = write.Filter != "" };
        }

        var read = write with { Kind = TableAccessKind.Read };
        write = isUpdate && joined.Written.Count == 1 ? WithAssignments(write, verb) : write;
        return
        [
            .. joined.Written.Select(table => write with { Table = table }),
            .. joined.Read.Select(table => read with { Table = table }),
        ];
    }

    private IEnumerable<string> ListTables(int start)
    {
        // The list after FROM also has the tables that follow a join, after a comma.
        var items = SplitAt(ReadUntil(start + 1, _tableListEnds), ",");
        if (Is(start, "USING") && items[0] is [{ Word: "(" }, ..] && !ReadUntil(start + 2).Exists(term => term.Is("JOIN")))
        {
            // These are the columns of a join.
            items[0] = [];
        }

        return items.Take(Is(start, "JOIN", "STRAIGHT_JOIN") ? 1 : items.Count).SelectMany(ListFirstTables).Select(table => table.Name);
    }

    /// <summary>After SELECT, the same word is a modifier.</summary>
    private bool IsStraightJoin(int index) =>
        Is(index, "STRAIGHT_JOIN") && !Is(index - 1, "SELECT", "ALL", "DISTINCT", "DISTINCTROW", "HIGH_PRIORITY")
        && !(_terms.ElementAtOrDefault(index - 1)?.Word.StartsWith("SQL_", StringComparison.OrdinalIgnoreCase) ?? true);

    private bool Is(int index, params ReadOnlySpan<string> words) => index >= 0 && index < _terms.Count && _terms[index].IsAny(words);

    private List<SqlTerm> ReadUntil(int start, params string[] ends) => SqlClauses.ReadUntil(_terms, start, ends);

    private TableAccess WithFilter(TableAccess access, int verb)
    {
        var source = ReadUntil(verb, [.. _clauseEnds, "WHERE"]);
        var where = verb + source.Count;
        if (!Is(where, "WHERE"))
        {
            return access with { Filter = "" };
        }

        var filter = ReadUntil(where + 1, _clauseEnds);
        access = access with { Filter = WriteFilter(filter), HasFurtherCondition = true };

        // With a join, a column may belong to another table.
        var hasJoin = source.Exists(term => term.IsAny("JOIN", "USING") || (access.Kind == TableAccessKind.Read && term.Word == ","));
        if (hasJoin || SplitAt(filter, "OR").Count > 1)
        {
            return access;
        }

        var parts = SplitAt(filter, "AND");
        var conditions = ListLiterals(parts.Select(ReadEquation).OfType<Equation>());
        return access with { Conditions = conditions, HasFurtherCondition = parts.Count > 1 || conditions.Count == 0 };
    }

    private TableAccess WithAssignments(TableAccess access, int verb)
    {
        var set = verb + ReadUntil(verb, "SET").Count;
        var assignments = SplitAt(ReadUntil(set + 1, [.. _clauseEnds, "WHERE", "FROM"]), ",").Select(ReadEquation).OfType<Equation>();
        return WithEquations(access, [.. assignments]);
    }

    /// <summary>Reads the values if the statement has one row, and names its columns.</summary>
    private TableAccess WithInsertedValues(TableAccess access, int verb)
    {
        var target = ReadUntil(verb, "VALUES", "SELECT");
        var values = verb + target.Count;
        var list = target.FindIndex(term => term.Word == "(");
        if (!Is(values, "VALUES") || list < 0)
        {
            return access;
        }

        var row = ReadUntil(values + 2);
        if (Is(values + row.Count + 3, ","))
        {
            return access;
        }

        var cells = SplitAt(ReadUntil(verb + list + 1), ",").Zip(SplitAt(row, ",")).Where(cell => cell.First.Count == 1);
        return WithEquations(access, [.. cells.Select(cell => new Equation(cell.First[0].Name, cell.Second))]);
    }

    private sealed record Equation(string Column, List<SqlTerm> Expression);
}
