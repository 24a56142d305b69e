using System.Text.Json;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ArangoDb.Wire;

/// <summary>An AQL query with its bind parameters.</summary>
internal sealed class AqlQuery
{
    /// <summary>A query may repeat one long parameter. Beyond so many characters of all uses, parameters count as unknown.</summary>
    private const int MaxBoundLength = 2 * ContentBuffer.Capacity;

    private readonly List<AqlToken> _tokens;

    /// <summary>The JSON of each parameter.</summary>
    private readonly OrderedDictionary<string, string> _parameters;

    private AqlQuery(string text, OrderedDictionary<string, string> parameters) =>
        (Text, _tokens, _parameters) = (text, AqlLexer.Read(text), parameters);

    public string Text { get; }

    /// <summary>Reads the body of a request for a cursor; null when it has no query that can be read.</summary>
    public static AqlQuery? Parse(string? body)
    {
        var json = ArangoRequest.ParseObject(body);
        if (ArangoRequest.Find(json, "query") is not { ValueKind: JsonValueKind.String } query)
        {
            return null;
        }

        var parameters = new OrderedDictionary<string, string>();
        if (ArangoRequest.Find(json, "bindVars") is { ValueKind: JsonValueKind.Object } variables)
        {
            foreach (var variable in variables.EnumerateObject())
            {
                parameters[variable.Name] = variable.Value.GetRawText();
            }
        }

        // GetString throws for an escape that is half of a character.
        return new AqlQuery(AqlLexer.Read(query.GetRawText())[0].Text, parameters);
    }

    /// <summary>Returns what reports show after the text.</summary>
    public string ShowParameters()
    {
        var members = _parameters.Select(parameter => $"\"{parameter.Key}\":{parameter.Value.ReplaceLineEndings(" ")}");
        return _parameters.Count == 0 ? "" : $" with {{{string.Join(',', members)}}}";
    }

    /// <summary>Returns the query without its comments and values, and with the collections that its parameters name.</summary>
    public string WritePattern() => string.Join(' ', _tokens.Select(token => token switch
    {
        { IsValue: true } => "?",
        { Kind: AqlTokenKind.Parameter, Text: ['@', ..] } => RequestNames.Generalize(_parameters.GetValueOrDefault(token.Text, "?")),
        { Kind: AqlTokenKind.Parameter } => $"@{token.Text}",
        _ => token.Text,
    }));

    /// <summary>Returns the statement without the arrays and objects among its parameters, which may be large.</summary>
    public RequestStatement ReadOutline() => Read(Bind(bindsDocuments: false));

    public RequestStatement Read()
    {
        var text = Bind(bindsDocuments: true);
        return Read(text) with
        {
            Source = Text,
            Shape = AqlShape.Write(Bind(bindsDocuments: false)),
            Values = text.ListValues(new TokenSpan(0, text.Count)),
        };
    }

    private static RequestStatement Read(AqlText text)
    {
        var operation = FindOperation(text);
        var collections = new AqlCollections(text);
        return new RequestStatement(operation)
        {
            Tables = collections.Accesses,
            AreTablesComplete = collections.IsComplete && operation != StatementOperation.Unknown,
        };
    }

    /// <summary>A user-defined function may do anything, and so may one whose name is computed.</summary>
    private static StatementOperation FindOperation(AqlText text)
    {
        var positions = Enumerable.Range(0, text.Count);
        if (positions.Any(index => text[index].Is("::") || (text[index].IsNamed("CALL", "APPLY", "V8") && text[index + 1].Is("("))))
        {
            return StatementOperation.Unknown;
        }

        return positions.Any(index => AqlCollections.IsModification(text[index])) ? StatementOperation.Write : StatementOperation.Read;
    }

    /// <summary>Returns the tokens with the parameters filled in, so that it does not matter which values are bound.</summary>
    private AqlText Bind(bool bindsDocuments)
    {
        var tokens = new List<AqlToken>();
        var boundLength = 0;
        foreach (var token in _tokens)
        {
            var json = token.Kind == AqlTokenKind.Parameter ? _parameters.GetValueOrDefault(token.Text) : null;
            if (json is null || boundLength > MaxBoundLength || (!bindsDocuments && json[0] is '[' or '{'))
            {
                tokens.Add(token);
            }
            else
            {
                boundLength += json.Length;
                var isName = token.Text.StartsWith('@') || tokens is [.., { Kind: AqlTokenKind.Symbol, Text: "." }];
                var parts = AqlLexer.Read(json);
                tokens.AddRange(isName && json[0] == '"' ? [parts[0] with { Kind = AqlTokenKind.Name }] : parts);
            }

            // Both d["name"] and d.name mean an attribute.
            if (tokens is [.., { IsName: true }, var open, { Kind: AqlTokenKind.String } name, var close] && open.Is("[") && close.Is("]"))
            {
                tokens.RemoveRange(tokens.Count - 3, 3);
                tokens.AddRange([new AqlToken(AqlTokenKind.Symbol, "."), name with { Kind = AqlTokenKind.Name }]);
            }
        }

        return new AqlText(tokens);
    }
}
