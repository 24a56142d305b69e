using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Operations;

namespace Armadillo.ArangodEmulator.Queries.Parsing;

/// <summary>Reads operators by precedence climbing, with the precedences of arangod's grammar.y.</summary>
internal sealed class ExpressionParser
{
    private readonly ParserState _state;
    private readonly TokenReader _tokens;
    private readonly OperandParser _operands;

    public ExpressionParser(ParserState state, Func<QueryBlock> readBlock)
    {
        _state = state;
        _tokens = state.Tokens;
        _operands = new OperandParser(state, this, readBlock);
    }

    private enum Precedence
    {
        NoOperator,
        Conditional,
        Or,
        And,
        Quantifier,
        Equality,
        Membership,
        Relation,
        Range,
        Sum,
        Product,
        Unary,
    }

    public Expression Read() => Read(Precedence.Conditional);

    /// <summary>Reads the expression of a write, and stops at the IN before its collection.</summary>
    public Expression ReadBeforeCollection() => Read(Precedence.Conditional, stopsAtCollection: true);

    /// <summary>Reads ALL, ANY, NONE or AT LEAST; returns null for any other token.</summary>
    public Quantifier? ReadQuantifier()
    {
        if (_tokens.Take("AT LEAST"))
        {
            _tokens.Expect("(");
            var count = Read();
            _tokens.Expect(")");
            return new Quantifier(QuantifierKind.AtLeast, count);
        }

        if (_tokens.Current.Symbol is not ("ALL" or "ANY" or "NONE"))
        {
            return null;
        }

        return new Quantifier(Enum.Parse<QuantifierKind>(_tokens.Next().Text, ignoreCase: true));
    }

    /// <summary>Reads OPTIONS, if they follow.</summary>
    public OperationOptions ReadOptions(string statement)
    {
        var position = _tokens.Current.Position;
        if (!_tokens.TakeWord("OPTIONS"))
        {
            return new OperationOptions(statement, null, position);
        }

        var literal = _tokens.Current.Symbol == "{" ? _operands.ReadObject() : throw _tokens.Unexpected("{");
        if (!literal.IsConstant)
        {
            throw QueryError.Syntax("query options must be readable at query compile time", position, 1575);
        }

        return new OperationOptions(statement, literal, position);
    }

    /// <summary>Reads the arguments of a function, with their parentheses.</summary>
    public List<Expression> ReadArguments() => _operands.ReadArguments();

    /// <summary>Reads a literal or a bind parameter; returns null for any other token.</summary>
    public Expression? ReadSimpleValue() => _operands.ReadSimpleValue();

    private static Precedence PrecedenceOf(string symbol) => symbol switch
    {
        "?" => Precedence.Conditional,
        "OR" => Precedence.Or,
        "AND" => Precedence.And,
        "==" or "!=" or "LIKE" or "=~" or "!~" or "NOT LIKE" or "NOT =~" or "NOT !~" => Precedence.Equality,
        "IN" or "NOT IN" => Precedence.Membership,
        "<" or "<=" or ">" or ">=" => Precedence.Relation,
        ".." => Precedence.Range,
        "+" or "-" => Precedence.Sum,
        "*" or "/" or "%" => Precedence.Product,
        _ => Precedence.NoOperator,
    };

    private static bool IsComparison(string symbol) => symbol is "==" or "!=" or "<" or "<=" or ">" or ">=" or "IN" or "NOT IN";

    private Expression Read(Precedence lowest, bool stopsAtCollection = false) => _state.Recurse(() =>
    {
        var left = ReadUnary();
        while (NextPrecedence() >= lowest && !(stopsAtCollection && IsAtCollection()))
        {
            left = ReadOperation(left);
        }

        return left;
    });

    private Expression ReadUnary()
    {
        if (_tokens.Current.Symbol is "NOT" or "+" or "-")
        {
            return new UnaryOperation(_tokens.Next().Text, Read(Precedence.Unary));
        }

        return _operands.Read();
    }

    private string OperatorAt(int distance)
    {
        var symbol = _tokens.Peek(distance).Symbol;
        return symbol == "NOT" ? $"NOT {_tokens.Peek(distance + 1).Symbol}" : symbol;
    }

    private Precedence NextPrecedence() => OperatorAt(0) switch
    {
        "ALL" or "NONE" or "AT LEAST" => Precedence.Quantifier,

        // Otherwise it is the direction of a traversal.
        "ANY" when IsComparison(OperatorAt(1)) => Precedence.Quantifier,
        var symbol => PrecedenceOf(symbol),
    };

    private bool IsAtCollection() =>
        _tokens.Current.Symbol == "IN"
        && _tokens.Peek(1).Kind is TokenKind.Name or TokenKind.String or TokenKind.Parameter
        && _tokens.Peek(2).Symbol is not ("?" or "." or "[" or "(" or "INTO" or "WITH");

    private string TakeOperator()
    {
        var symbol = OperatorAt(0);
        _tokens.Take("NOT");
        _tokens.Next();
        return symbol;
    }

    private Expression ReadOperation(Expression left)
    {
        var position = _tokens.Current.Position;
        var quantifier = ReadQuantifier();
        if (quantifier is not null && !IsComparison(OperatorAt(0)))
        {
            throw _tokens.Unexpected();
        }

        var symbol = TakeOperator();
        if (symbol == "?")
        {
            var whenTrue = _tokens.Current.Symbol == ":" ? null : Read();
            _tokens.Expect(":");
            return new Conditional(left, whenTrue, Read());
        }

        var right = Read(PrecedenceOf(symbol) + 1);
        return symbol switch
        {
            _ when quantifier is not null => new ArrayComparison(left, quantifier, symbol, right),
            _ when IsComparison(symbol) => new Comparison(symbol, left, right),
            "AND" or "OR" => new LogicalOperation(symbol, left, right),
            ".." => new RangeOperation(left, right),
            "LIKE" => Call("LIKE"),
            "NOT LIKE" => new UnaryOperation("NOT", Call("LIKE")),
            "=~" or "NOT !~" => Call("REGEX_TEST"),
            "!~" or "NOT =~" => new UnaryOperation("NOT", Call("REGEX_TEST")),
            _ => new ArithmeticOperation(symbol, left, right),
        };

        Expression Call(string function) => _operands.CreateCall(function, [left, right], position);
    }
}
