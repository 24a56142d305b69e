using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Operations;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Traversals;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>Reads a traversal or a path search, from its direction on.</summary>
internal sealed class TraversalParser(ParserState state, ExpressionParser expressions)
{
    private readonly TokenReader _tokens = state.Tokens;

    public static bool IsDirection(Token token) => token.Symbol is "OUTBOUND" or "INBOUND" or "ANY";

    /// <param name="names">The variables after FOR.</param>
    /// <param name="depth">What stands before the direction, if anything.</param>
    /// <param name="position">That of the FOR.</param>
    public Operation Read(List<Token> names, Expression? depth, SourcePosition position)
    {
        var direction = ReadDirection();
        if (_tokens.Current.Symbol is "K_SHORTEST_PATHS" or "K_PATHS" or "ALL_SHORTEST_PATHS")
        {
            throw QueryError.Refusal(_tokens.Current.Text, _tokens.Current.Position);
        }

        if (_tokens.Take("SHORTEST_PATH"))
        {
            if (names.Count is not (1 or 2) || depth is not null)
            {
                throw QueryError.Syntax("SHORTEST_PATH has one or two return variables, and no depth", position);
            }

            if (state.Query.Modifications.Count > 0)
            {
                state.Query.DeferredError ??= QueryError.Refusal("SHORTEST_PATH after a write", position);
            }

            return ReadShortestPath(names, direction);
        }

        if (names.Count is not (1 or 2 or 3))
        {
            throw QueryError.Syntax("Traversals only have one, two or three return variables", position);
        }

        return ReadTraversal(names, depth, direction, position);
    }

    private Direction ReadDirection() => Enum.Parse<Direction>(_tokens.Next().Text, ignoreCase: true);

    private Traversal ReadTraversal(List<Token> names, Expression? depth, Direction direction, SourcePosition position)
    {
        var start = expressions.Read();
        state.Query.NoteDynamicRead("traversal");
        var graph = ReadGraph(direction);
        var variables = Declare(names);
        var (prune, pruneResult) = ReadPrune();
        return new Traversal(depth, start, graph, position)
        {
            Vertex = variables[0],
            Edge = variables.ElementAtOrDefault(1),
            Path = variables.ElementAtOrDefault(2),
            Prune = prune,
            PruneResult = pruneResult,
            Options = expressions.ReadOptions("TRAVERSAL"),
        };
    }

    private ShortestPath ReadShortestPath(List<Token> names, Direction direction)
    {
        var start = expressions.Read();
        if (!_tokens.TakeWord("TO"))
        {
            throw _tokens.Unexpected("'TO'");
        }

        var target = expressions.Read();
        var graph = ReadGraph(direction);
        var options = expressions.ReadOptions("SHORTEST_PATH");
        var variables = Declare(names);
        return new ShortestPath(start, target, graph, options) { Vertex = variables[0], Edge = variables.ElementAtOrDefault(1) };
    }

    private List<Variable> Declare(List<Token> names)
    {
        state.Scopes.EnterLoop();
        return [.. names.Select(state.Scopes.Declare)];
    }

    private GraphSource ReadGraph(Direction direction)
    {
        if (!_tokens.Take("GRAPH"))
        {
            return new GraphSource(direction, null, _tokens.ReadList(() => ReadEdges(direction)));
        }

        Expression name = _tokens.Current.Kind switch
        {
            TokenKind.Name or TokenKind.String => new Literal(_tokens.Next().Text),
            TokenKind.Parameter => state.CreateParameter(_tokens.Next()),
            _ => throw _tokens.Unexpected(),
        };
        return new GraphSource(direction, name, []);
    }

    private (CollectionReference, Direction) ReadEdges(Direction defaultDirection)
    {
        var direction = IsDirection(_tokens.Current) ? ReadDirection() : defaultDirection;
        return (state.ReadDeclaredCollection(), direction);
    }

    private (Expression? Condition, Variable? Result) ReadPrune()
    {
        if (!_tokens.TakeWord("PRUNE"))
        {
            return (null, null);
        }

        Token? name = null;
        if (_tokens.Peek(1).Symbol == "=")
        {
            name = _tokens.ExpectName();
            _tokens.Next();
        }

        state.IsInPrune = true;
        var condition = expressions.Read();
        state.IsInPrune = false;
        return (condition, name is null ? null : state.Scopes.Declare(name.Value));
    }
}
