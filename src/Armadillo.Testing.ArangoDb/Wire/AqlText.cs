using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>The tokens from one position up to, and without, another.</summary>
internal readonly record struct TokenSpan(int Start, int End)
{
    public int Length => End - Start;
}

/// <summary>The tokens of a query or a document, with the structure that their brackets give them.</summary>
internal sealed class AqlText
{
    /// <summary>An object that is nested more deeply counts as one value.</summary>
    private const int MaxMemberDepth = 8;

    private readonly List<AqlToken> _tokens;

    /// <summary>For each token, the position after it, or after all that it encloses if it is an opening bracket.</summary>
    private readonly int[] _next;

    public AqlText(List<AqlToken> tokens)
    {
        (_tokens, _next) = (tokens, new int[tokens.Count]);
        var open = new Stack<int>();
        foreach (var (index, token) in tokens.Index())
        {
            _next[index] = index + 1;
            if (token.Is("(", "[", "{"))
            {
                _next[index] = tokens.Count;
                open.Push(index);
            }
            else if (token.Is(")", "]", "}") && open.TryPop(out var start))
            {
                _next[start] = index + 1;
            }
        }
    }

    public int Count => _tokens.Count;

    public AqlToken this[int index] => index >= 0 && index < Count ? _tokens[index] : AqlToken.End;

    /// <summary>Returns the position after a token, or after its closing bracket.</summary>
    public int Skip(int index) => index < Count ? _next[index] : index + 1;

    /// <summary>Returns the positions of those tokens of a span that are outside of its brackets.</summary>
    public IEnumerable<int> ListOuter(TokenSpan span)
    {
        for (var index = span.Start; index < span.End; index = Skip(index))
        {
            yield return index;
        }
    }

    public List<TokenSpan> Split(TokenSpan span, string separator)
    {
        var parts = new List<TokenSpan>();
        var start = span.Start;
        foreach (var index in ListOuter(span).Where(index => this[index].Is(separator)).Append(span.End))
        {
            parts.Add(new TokenSpan(start, index));
            start = index + 1;
        }

        return parts.FindAll(part => part.Length > 0);
    }

    /// <summary>Returns the elements, members or arguments after an opening bracket.</summary>
    public List<TokenSpan> ListItems(int bracket) => Split(new TokenSpan(bracket + 1, Skip(bracket) - 1), ",");

    /// <summary>Returns the expressions in an object by their paths, such as <c>address.city</c>; none for another expression.</summary>
    public Dictionary<string, TokenSpan> ListMembers(TokenSpan expression)
    {
        var members = new Dictionary<string, TokenSpan>();
        AddMembers(members, "", expression, depth: 0);
        return members;
    }

    public string? FindString(TokenSpan span) =>
        span.Length == 1 && this[span.Start] is { Kind: AqlTokenKind.String } token ? token.Text : null;

    /// <summary>Returns the text of an expression that has only values of the client; null for any other.</summary>
    public string? FindConstant(TokenSpan span)
    {
        var positions = Enumerable.Range(span.Start, Math.Max(0, span.Length));
        var isConstant = positions.All(index => this[index].IsValue || this[index].Is("{", "}", "[", "]", ",", ":") || IsKey(index));
        if (span.Length <= 0 || !isConstant)
        {
            return null;
        }

        return string.Join(' ', positions.Select(index => this[index].Text));
    }

    /// <summary>Returns whether a token is the name of a member of an object.</summary>
    public bool IsKey(int index) => this[index - 1].Is("{", ",") && this[index + 1].Is(":");

    /// <summary>Returns the values in a span, each with the attribute that gets it or is compared with it.</summary>
    public List<StatementValue> ListValues(TokenSpan span)
    {
        var values = new List<StatementValue>();
        var name = "";
        for (var index = span.Start; index < span.End; index++)
        {
            var token = this[index];
            if (IsKey(index) || (token.IsName && this[index + 1].Is("==", "!=", "=", "LIKE", "IN")))
            {
                name = token.Text;
            }
            else if (token.IsValue)
            {
                values.Add(new StatementValue(token.Text) { Name = name, IsString = token.Kind == AqlTokenKind.String });
            }
            else if (token.Is(")", "]", "}") || (token.Kind == AqlTokenKind.Keyword && !token.Is("LIKE", "IN")))
            {
                name = "";
            }
        }

        return values;
    }

    private bool IsObject(TokenSpan span) => span.Length > 2 && this[span.Start].Is("{") && Skip(span.Start) == span.End;

    private void AddMembers(Dictionary<string, TokenSpan> members, string prefix, TokenSpan expression, int depth)
    {
        foreach (var member in IsObject(expression) ? ListItems(expression.Start) : [])
        {
            var name = prefix + this[member.Start].Text;
            var value = member with { Start = member.Start + 2 };
            if (member.Length == 1)
            {
                // A variable stands for a member with its name.
                members[name] = member;
            }
            else if (IsKey(member.Start) && IsObject(value) && depth < MaxMemberDepth)
            {
                AddMembers(members, $"{RequestNames.Cut(name, byte.MaxValue)}.", value, depth + 1);
            }
            else if (IsKey(member.Start))
            {
                members[name] = value;
            }
        }
    }
}
