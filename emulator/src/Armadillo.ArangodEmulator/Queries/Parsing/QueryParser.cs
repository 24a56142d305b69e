using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Modifications;
using Armadillo.ArangodEmulator.Queries.Operations;
using Armadillo.ArangodEmulator.Queries.Traversals;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>Reads a query and its subqueries, operation by operation.</summary>
internal sealed class QueryParser
{
    /// <summary>arangod's limit for the nodes of a plan, which also bounds the recursion of a run.</summary>
    private const int MaxOperations = 4000;

    private readonly ParserState _state;
    private readonly TokenReader _tokens;
    private readonly ExpressionParser _expressions;

    private QueryParser(string text)
    {
        _state = new ParserState(text);
        _tokens = _state.Tokens;
        _expressions = new ExpressionParser(_state, ReadBlock);
    }

    /// <exception cref="QueryError">The query is invalid, or has a construct that is not emulated.</exception>
    public static ParsedQuery Parse(string text) => new QueryParser(text).ReadQuery();

    private ParsedQuery ReadQuery()
    {
        if (_tokens.Take("WITH"))
        {
            do
            {
                _state.ReadDeclaredCollection();
            }
            while (_tokens.Take(",") || _tokens.Current.Kind is TokenKind.Name or TokenKind.Parameter);
        }

        _state.Query.Root = ReadBlock();
        _state.Query.VariableCount = _state.Scopes.VariableCount;
        return _tokens.Current.Kind == TokenKind.End ? _state.Query : throw _tokens.Unexpected("end of query string");
    }

    private QueryBlock ReadBlock()
    {
        var operations = new List<Operation>();
        var earlierWrites = _state.Query.Modifications.Count;
        while (ReadStatement(followsWrite: _state.Query.Modifications.Count > earlierWrites) is { } statement)
        {
            if (statement is [FilterOperation filter] && operations.FindLast(static o => o is not FilterOperation) is Traversal traversal)
            {
                traversal.AdoptConditions(filter.Condition);
            }

            operations.AddRange(statement);
            _state.Query.Operations.AddRange(statement);
            if (_state.Query.Operations.Count > MaxOperations)
            {
                throw QueryError.TooMuchNesting();
            }
        }

        if (!_tokens.Take("RETURN"))
        {
            return operations is [.., Modification] ? new QueryBlock(operations, null, false) : throw _tokens.Unexpected();
        }

        if (_tokens.Current.Symbol == "DISTINCT" && !_state.Scopes.IsInLoop)
        {
            throw QueryError.Syntax("cannot use DISTINCT modifier on top-level query element", _tokens.Current.Position);
        }

        var isDistinct = _tokens.Take("DISTINCT");
        return new QueryBlock(operations, _expressions.Read(), isDistinct);
    }

    /// <summary>Returns the operations of the next statement, or null if none follows.</summary>
    private List<Operation>? ReadStatement(bool followsWrite) => _tokens.Current.Symbol switch
    {
        "FOR" => ReadFor(),
        "LET" => ReadLet(),
        "FILTER" => [ReadFilter()],
        "SORT" => [ReadSort()],
        "LIMIT" => [ReadLimit(followsWrite)],
        "COLLECT" => [new CollectParser(_state, _expressions).Read()],
        "INSERT" or "UPDATE" or "REPLACE" or "REMOVE" or "UPSERT" => [new ModificationParser(_state, _expressions).Read()],
        "WINDOW" => throw QueryError.Refusal("WINDOW", _tokens.Current.Position),
        _ => null,
    };

    private List<Operation> ReadFor()
    {
        var position = _tokens.Next().Position;
        var pattern = _tokens.Current.Symbol is "[" or "{" ? Pattern.Read(_state) : null;
        var names = pattern is null ? _tokens.ReadList(_tokens.ExpectName) : [];
        _tokens.Expect("IN");
        var source = TraversalParser.IsDirection(_tokens.Current) ? null : _expressions.Read();
        if (source is null || TraversalParser.IsDirection(_tokens.Current))
        {
            return [new TraversalParser(_state, _expressions).Read(names, depth: source, position)];
        }

        if (names.Count > 1)
        {
            throw QueryError.Syntax("Collections and Views only have return variable", position);
        }

        if (_tokens.Current.IsWord("SEARCH"))
        {
            throw QueryError.Refusal("SEARCH", _tokens.Current.Position);
        }

        if (source is CollectionReference collection)
        {
            collection.IsOperand = false;
        }

        _state.Scopes.EnterLoop();
        var variable = pattern is null ? _state.Scopes.Declare(names[0]) : _state.Scopes.CreateHidden();
        var loop = new ForOperation(variable, source, _expressions.ReadOptions("FOR"));
        return [loop, .. pattern?.Assign(new VariableReference(variable), _state.Scopes) ?? []];
    }

    private List<Operation> ReadLet()
    {
        _tokens.Next();
        return [.. _tokens.ReadList(ReadAssignment).SelectMany(static operations => operations)];
    }

    private List<LetOperation> ReadAssignment()
    {
        var pattern = Pattern.Read(_state);
        _tokens.Expect("=");
        return pattern.Assign(_expressions.Read(), _state.Scopes);
    }

    private FilterOperation ReadFilter()
    {
        _tokens.Next();
        return new FilterOperation(_expressions.Read());
    }

    private SortOperation ReadSort()
    {
        _tokens.Next();
        return new SortOperation(_tokens.ReadList(() => new SortKey(_expressions.Read(), ReadSortDirection())));
    }

    private Expression ReadSortDirection()
    {
        if (_tokens.Current.Symbol is "ASC" or "DESC")
        {
            return new Literal(_tokens.Next().Text);
        }

        return _expressions.ReadSimpleValue() ?? new Literal("ASC");
    }

    private LimitOperation ReadLimit(bool followsWrite)
    {
        _tokens.Next();
        var first = _expressions.Read();
        return _tokens.Take(",") ? new(first, _expressions.Read(), followsWrite) : new(null, first, followsWrite);
    }
}
