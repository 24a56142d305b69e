using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>Finds the collections of an AQL query, with the filter and the written values of each.</summary>
internal sealed class AqlCollections
{
    /// <summary>Each clause may take a pass over the query, so their number is limited.</summary>
    private const int MaxClauses = 200;

    private readonly AqlText _text;
    private readonly HashSet<string> _variables = [];

    /// <summary>The reads in their order, with the variables that stand for their documents.</summary>
    private readonly List<AqlLoop> _loops = [];

    private readonly Dictionary<string, AqlLoop> _loopsByVariable = [];
    private readonly List<TableAccess> _writes = [];

    /// <summary>The positions of the names and keywords that an earlier clause has explained.</summary>
    private readonly HashSet<int> _explained = [];

    private int _clauseCount;

    /// <summary>The number of open brackets.</summary>
    private int _depth;

    public AqlCollections(AqlText text)
    {
        _text = text;
        for (var index = 0; index < text.Count && _clauseCount <= MaxClauses; index++)
        {
            if (!_explained.Contains(index))
            {
                ReadToken(index);
            }
        }

        IsComplete &= _clauseCount <= MaxClauses;
        Accesses = [.. _loops.Where(loop => !loop.IsModified).Select(loop => loop.ToAccess(TableAccessKind.Read)), .. _writes];
    }

    public List<TableAccess> Accesses { get; }

    /// <summary>Whether the query names all its collections, unlike a traversal or the lookup of a computed id.</summary>
    public bool IsComplete { get; private set; } = true;

    public static bool IsModification(AqlToken token) => token.Is("INSERT", "UPDATE", "REPLACE", "REMOVE", "UPSERT");

    private void ReadToken(int index)
    {
        var token = _text[index];
        if (token.Is("(", "[", "{", ")", "]", "}"))
        {
            _depth += token.Is("(", "[", "{") ? 1 : -1;
        }
        else if (token.Is("FOR"))
        {
            ReadLoop(index);
        }
        else if (token.Is("FILTER"))
        {
            ReadFilter(index);
        }
        else if (IsModification(token))
        {
            ReadModification(index);
        }
        else if (token.IsName && !_text[index - 1].Is(".") && !_text.IsKey(index))
        {
            ReadName(index);
        }
        else if (token.Is("OUTBOUND", "INBOUND", "GRAPH") || (token.Is("ANY") && !IsQuantifier(index))
            || token is { Kind: AqlTokenKind.Parameter, Text: ['@', ..] })
        {
            IsComplete = false;
        }
    }

    private bool IsQuantifier(int index) => _text[index + 1].Is("IN", "NOT", "FILTER", "==", "!=", "<", "<=", ">", ">=");

    private void ReadName(int index)
    {
        var name = _text[index];
        if (_text[index + 1].Is("=") || _text[index - 1].Is("INTO"))
        {
            Declare(name.Text);
        }
        else if (name.IsNamed("DOCUMENT") && _text[index + 1].Is("("))
        {
            ReadLookup(index);
        }
        else if (_text[index + 1].Is("(", "::"))
        {
            // These functions take the name of a collection as a string.
            IsComplete &= !name.IsNamed("COLLECTION_COUNT", "FULLTEXT", "NEAR", "WITHIN", "WITHIN_RECTANGLE");
        }
        else if (!_variables.Contains(name.Text)
            && !name.IsNamed("AT", "COUNT", "CURRENT", "KEEP", "LEAST", "NEW", "OLD", "OPTIONS", "PRUNE", "SEARCH", "TO"))
        {
            // A collection can stand wherever an array can, as in LENGTH(orders).
            AddLoop(name.Text, variable: null);
        }
    }

    private void Declare(string variable)
    {
        _variables.Add(variable);
        _loopsByVariable.Remove(variable);
    }

    private AqlLoop AddLoop(string collection, string? variable)
    {
        _clauseCount++;
        var loop = new AqlLoop(collection, _depth);
        _loops.Add(loop);
        if (variable is not null)
        {
            _loopsByVariable[variable] = loop;
        }

        return loop;
    }

    /// <summary>Reads <c>FOR variable IN collection</c>. A traversal has up to three variables.</summary>
    private void ReadLoop(int keyword)
    {
        var index = keyword;
        do
        {
            Declare(_text[index + 1].Text);
            index += 2;
        }
        while (_text[index].Is(","));

        var source = _text[index + 1];
        if (index == keyword + 2 && source.IsName && !_variables.Contains(source.Text) && !_text[index + 2].Is("(", ".", "[", "..", "::"))
        {
            _explained.Add(index + 1);
            AddLoop(source.Text, variable: _text[keyword + 1].Text).IsFilterUnknown = _text[index + 2].IsNamed("SEARCH");
        }
    }

    /// <summary>Reads <c>DOCUMENT(collection, key)</c> and <c>DOCUMENT(id)</c>.</summary>
    private void ReadLookup(int function)
    {
        _clauseCount++;
        var arguments = _text.ListItems(function + 1);
        var key = arguments.Count > 0 ? _text.FindString(arguments[^1]) : null;
        var collection = arguments switch
        {
            [_] when key?.Split('/') is [{ Length: > 0 } name, _] => name,
            [{ Length: 1 } first, _] when _text[first.Start] is { IsName: true } name && !_variables.Contains(name.Text) => name.Text,
            [var first, _] => _text.FindString(first),
            _ => null,
        };
        if (collection is null)
        {
            IsComplete = false;
            return;
        }

        _explained.Add(arguments[0].Start);
        var isAssigned = _text[function - 1].Is("=") && EndsClause(_text.Skip(function + 1));
        var loop = AddLoop(collection, isAssigned ? _text[function - 2].Text : null);
        loop.IsFilterUnknown = key is null;
        if (key is not null)
        {
            loop.AddCondition(DocumentAccess.Key, DocumentAccess.ToKey(key));
        }
    }

    /// <summary>A filter in a subquery does not restrict the loops around it.</summary>
    private void ReadFilter(int keyword)
    {
        _clauseCount++;
        var filter = FindClause(keyword + 1);
        var isConjunction = !_text.ListOuter(filter).Any(index => _text[index].Is("OR", "?"));
        foreach (var part in isConjunction ? _text.Split(filter, "AND") : [filter])
        {
            var variables = Enumerable.Range(part.Start, part.Length).Where(index => _text[index].IsName && !_text[index - 1].Is("."))
                .Select(index => _text[index].Text).Distinct();
            foreach (var variable in variables.Where(variable => _loopsByVariable.GetValueOrDefault(variable)?.Depth == _depth))
            {
                _loopsByVariable[variable].AddFilter(_text, part, variable);
            }
        }
    }

    private void ReadModification(int keyword)
    {
        _clauseCount++;
        var verb = _text[keyword].Text;
        var first = FindClause(keyword + 1);
        var last = first;
        if (verb == "UPSERT")
        {
            // UPSERT search INSERT document UPDATE change IN collection
            var inserted = FindClause(_text[first.End].Is("FILTER") ? FindClause(first.End + 1).End + 1 : first.End + 1);
            last = FindClause(inserted.End + 1);
            _explained.UnionWith([inserted.Start - 1, inserted.End]);
        }

        // The document may have IN as an operator.
        var into = _text.ListOuter(last).LastOrDefault(index => _text[index].Is("IN", "INTO"), -1);
        if (into < 0 || !_text[into + 1].IsName)
        {
            IsComplete = false;
            return;
        }

        _explained.Add(into + 1);
        var parts = _text.Split(last with { End = into }, "WITH");
        var access = new TableAccess(TableAccessKind.Update, _text[into + 1].Text);
        access = verb switch
        {
            "INSERT" => access with { Kind = TableAccessKind.Insert },
            "UPSERT" => SelectByExample(access, first),
            "REMOVE" => SelectByKey(access with { Kind = TableAccessKind.Delete }, parts.FirstOrDefault()),
            _ => SelectByKey(access, parts.FirstOrDefault()),
        };
        _writes.Add(verb == "REMOVE" ? access : DocumentAccess.WithMembers(access, _text, _text.ListMembers(parts.LastOrDefault())));
    }

    private TableAccess SelectByExample(TableAccess access, TokenSpan example)
    {
        var members = _text.ListMembers(example);
        var loop = new AqlLoop(access.Table, _depth) { IsFilterUnknown = members.Count == 0 };
        foreach (var (attribute, expression) in members)
        {
            if (_text.FindConstant(expression) is { } value)
            {
                loop.AddCondition(attribute, value);
            }
            else
            {
                loop.IsFilterUnknown = true;
            }
        }

        return loop.ToAccess(access.Kind);
    }

    /// <summary>The expression is a key, the variable of a loop, or an object with either as its <c>_key</c>.</summary>
    private TableAccess SelectByKey(TableAccess access, TokenSpan expression)
    {
        var members = _text.ListMembers(expression);
        var key = members.GetValueOrDefault(DocumentAccess.Key, expression);
        var isVariable = _text[key.Start].IsName
            && (key.Length == 1 || (key.Length == 3 && _text[key.Start + 1].Is(".") && _text[key.Start + 2].Text == DocumentAccess.Key));
        if (_text.FindString(key) is { } constant)
        {
            access = DocumentAccess.WithKey(access, constant);
        }
        else if (isVariable && _loopsByVariable.TryGetValue(_text[key.Start].Text, out var loop) && loop.Collection == access.Table)
        {
            // The loop and its filters are to the modification what WHERE is in SQL, and no read of their own.
            loop.IsModified = true;
            access = loop.ToAccess(access.Kind);
        }

        return access with { HasFurtherCondition = access.HasFurtherCondition || members.ContainsKey(DocumentAccess.Revision) };
    }

    /// <summary>Returns the tokens from a position up to the next operation, or to the end of the subquery.</summary>
    private TokenSpan FindClause(int start)
    {
        var end = start;
        while (!EndsClause(end))
        {
            end = _text.Skip(end);
        }

        return new TokenSpan(start, end);
    }

    private bool EndsClause(int index) => IsModification(_text[index])
        || _text[index].Is("", ")", "]", "}", "FOR", "FILTER", "LET", "SORT", "LIMIT", "COLLECT", "WINDOW", "RETURN");
}
