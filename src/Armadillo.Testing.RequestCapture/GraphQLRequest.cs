using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.RequestCapture;

/// <summary>
/// A GraphQL mutation. One endpoint serves all of them, so each is named after its root fields, as in <c>POST /graphql [mutation pay]</c>.
/// </summary>
internal sealed partial class GraphQLRequest
{
    private const string Introspection = """{"query":"{__schema{mutationType{fields(includeDeprecated:true){name}}}}"}""";

    private readonly RequestCopy _request;
    private readonly string _endpoint;

    private GraphQLRequest(RequestCopy request, string endpoint, IEnumerable<string> fields)
    {
        (_request, _endpoint) = (request, endpoint);
        Route = Name(string.Join(' ', fields.Distinct().Order(StringComparer.Ordinal)));
    }

    public string Route { get; }

    /// <param name="request">A request that has ended.</param>
    /// <param name="endpoint">The name of its endpoint.</param>
    /// <returns>Null when its body has no mutation.</returns>
    public static GraphQLRequest? Find(RequestCopy request, string endpoint)
    {
        var body = request.BodyText;
        if (!body.Contains("mutation", StringComparison.Ordinal))
        {
            return null;
        }

        var isDocument = request.ContentType.StartsWith("application/graphql", StringComparison.OrdinalIgnoreCase)
            && !request.ContentType.Contains("json", StringComparison.OrdinalIgnoreCase);
        var fields = isDocument ? ListRootFields(body, operationName: null) : ListRootFieldsInJson(body);
        return fields.Count == 0 ? null : new GraphQLRequest(request, endpoint, fields);
    }

    /// <summary>Asks the endpoint for its schema, as the same user.</summary>
    /// <returns>The routes of all of its mutations; null when it does not tell.</returns>
    public async Task<List<string>?> ListMutationsAsync(CancellationToken cancellationToken)
    {
        using var response = await _request.SendJsonAsync(Introspection, cancellationToken).ConfigureAwait(false);
        try
        {
            var result = await response.Content.ReadFromJsonAsync<JsonNode>(cancellationToken).ConfigureAwait(false);
            var fields = result?["data"]?["__schema"]?["mutationType"]?["fields"] as JsonArray;
            return fields?.Select(field => Name($"{field?["name"]}")).ToList();
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>The body is one request, a batch, or an upload with the requests in its part <c>operations</c>.</summary>
    private static List<string> ListRootFieldsInJson(string body)
    {
        var json = OperationsPart().Match(body) is { Success: true } part ? part.Groups["json"].Value : body.TrimStart('\uFEFF');
        try
        {
            var root = JsonNode.Parse(json, new JsonNodeOptions { PropertyNameCaseInsensitive = true });
            var requests = root is JsonArray batch ? batch.ToList() : [root];
            return [.. requests.OfType<JsonObject>().SelectMany(ListRootFields)];
        }
        catch (Exception e) when (e is JsonException or ArgumentException or InvalidOperationException)
        {
            return [];
        }
    }

    private static List<string> ListRootFields(JsonObject request) =>
        ListRootFields(request["query"]?.GetValue<string>() ?? "", request["operationName"]?.GetValue<string>());

    /// <summary>Reads the names at the first level of the mutation and of the fragments that it spreads there.</summary>
    private static List<string> ListRootFields(string document, string? operationName)
    {
        var definitions = ListDefinitions(document);
        var selected = definitions.FindAll(definition => definition.Keyword == "mutation"
            && (string.IsNullOrEmpty(operationName) || definition.Name == operationName));
        for (var index = 0; index < selected.Count; index++)
        {
            var spreads = selected[index].Spreads;
            var fragments = definitions.Where(definition => definition.Keyword == "fragment" && spreads.Contains(definition.Name));
            selected.AddRange([.. fragments.Except(selected)]);
        }

        return [.. selected.SelectMany(definition => definition.Fields)];
    }

    private static List<Definition> ListDefinitions(string document)
    {
        var tokens = ListTokens(document);
        var definitions = new List<Definition>();
        var braces = 0;
        foreach (var (index, token) in tokens.Index())
        {
            var (previous, next) = (tokens.ElementAtOrDefault(index - 1), tokens.ElementAtOrDefault(index + 1));
            if (braces == 0 && previous is null or "}")
            {
                definitions.Add(new Definition(token, next ?? ""));
            }

            // An alias stands before a colon, and a directive after an at sign.
            braces += Count(token, "{", "}");
            if (braces == 1 && char.IsAsciiLetter(token[0]) && token != "on" && previous is not ("@" or "on") && next != ":")
            {
                (previous == "..." ? definitions[^1].Spreads : definitions[^1].Fields).Add(token);
            }
        }

        return definitions;
    }

    /// <summary>Returns the names and punctuators outside of parentheses.</summary>
    private static List<string> ListTokens(string document)
    {
        var tokens = new List<string>();
        var depth = 0;
        foreach (var token in Token().Matches(document).Select(match => match.Groups["kept"].Value))
        {
            depth += Count(token, "(", ")");
            if (depth == 0 && token is not ("" or ")"))
            {
                tokens.Add(token);
            }
        }

        return tokens;
    }

    private static int Count(string token, string opening, string closing) => (token == opening ? 1 : 0) - (token == closing ? 1 : 0);

    /// <summary>Matches a string or a comment, which are dropped, or a name or a punctuator.</summary>
    [GeneratedRegex(@"""""""[\s\S]*?""""""|""(\\.|[^""\\])*""|#[^\r\n]*|(?<kept>\w+|\.{3}|[{}():@])", RegexOptions.ExplicitCapture)]
    private static partial Regex Token();

    [GeneratedRegex(@"name=""?operations""?\r\n([^\r\n]+\r\n)*\r\n(?<json>[\s\S]*?)\r\n--", RegexOptions.ExplicitCapture)]
    private static partial Regex OperationsPart();

    private string Name(string fields) => $"{_endpoint} [mutation {fields}]";

    /// <summary>An operation or a fragment, with what it selects at its first level.</summary>
    private sealed record Definition(string Keyword, string Name)
    {
        public List<string> Fields { get; } = [];

        public List<string> Spreads { get; } = [];
    }
}
