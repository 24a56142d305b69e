using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Queries.Errors;
using Armadillo.ArangodEmulator.Queries.Expressions;
using Armadillo.ArangodEmulator.Queries.Operations;
using Armadillo.ArangodEmulator.Queries.Parsing;
using Armadillo.ArangodEmulator.Queries.Runtime;
using Armadillo.ArangodEmulator.Queries.Values;

namespace Armadillo.ArangodEmulator.Queries;

/// <summary>The syntax tree that arangod shows of a query, for the operations of which an answer was recorded.</summary>
internal sealed class QueryTree
{
    private readonly Dictionary<Variable, int> _ids = [];

    public static JsonArray Of(ParsedQuery query)
    {
        var tree = new QueryTree();
        var nodes = query.Root.Operations.Select(tree.Node).ToList();
        var hasWith = query.Collections.Exists(static use => use.Kind == AccessKind.Declaration);
        if (hasWith || query.Root is not { Result: { } result, IsDistinct: false })
        {
            throw Refusal();
        }

        return new JsonArray(Node("root", [.. nodes, Node("return", tree.Node(result))]));
    }

    private static QueryError Refusal() => QueryError.Refusal("the syntax tree of more than loops, filters, variables and limits");

    private static JsonObject Node(string type, params JsonNode[] children)
    {
        var node = new JsonObject { ["type"] = type };
        if (children.Length > 0)
        {
            node["subNodes"] = new JsonArray(children);
        }

        return node;
    }

    private static JsonObject Value(AqlValue value) => new() { ["type"] = "value", ["value"] = value.ToJson() };

    private static JsonObject Named(string type, string name) => new() { ["type"] = type, ["name"] = name };

    private static JsonObject Named(string type, string name, JsonNode child) =>
        new() { ["type"] = type, ["name"] = name, ["subNodes"] = new JsonArray(child) };

    private static string TypeOf(string symbol) => symbol switch
    {
        "+" => "plus",
        "-" => "minus",
        "*" => "times",
        "/" => "division",
        "%" => "modulus",
        ".." => "range",
        "AND" => "logical and",
        "OR" => "logical or",
        "NOT" => "not",
        _ => $"compare {symbol}",
    };

    private JsonObject Node(Operation operation) => operation switch
    {
        // The last node would hold the options.
        ForOperation { Variable.Name.Length: > 0, HasOptions: false } loop =>
            Node("for", Numbered("variable", loop.Variable), Node(loop.Source), Node("no-op")),
        LetOperation { Variable.Name.Length: > 0 } let => Node("let", Numbered("variable", let.Variable), Node(let.Value)),
        FilterOperation filter => Node("filter", Node(filter.Condition)),
        LimitOperation limit => Node("limit", limit.Offset is null ? Value(0) : Node(limit.Offset), Node(limit.Count)),
        _ => throw Refusal(),
    };

    private JsonObject Node(Expression expression) => expression switch
    {
        Literal literal => Value(literal.Value),
        VariableReference reference => Reference(reference.Variable),
        CollectionReference collection => Named(collection.IsParameter ? "parameter" : "collection", collection.Text),
        BindParameter parameter => Named("parameter", parameter.Name),
        AttributeAccess access => Named("attribute access", access.Name, Node(access.Target)),
        IndexedAccess { Index: Literal { Value.AsString: { } name } } access => Named("attribute access", name, Node(access.Target)),
        BinaryOperation { Symbol: not ("IN" or "NOT IN") } binary => Node(TypeOf(binary.Symbol), Node(binary.Left), Node(binary.Right)),
        UnaryOperation unary => Node($"unary {TypeOf(unary.Symbol)}", Node(unary.Operand)),
        FunctionCall call => Named("function call", call.Name, Node("array", [.. call.Arguments.Select(Node)])),
        _ => throw Refusal(),
    };

    private JsonObject Reference(Variable variable)
    {
        var node = Numbered("reference", variable);
        node["subqueryReference"] = false;
        return node;
    }

    private JsonObject Numbered(string type, Variable variable)
    {
        _ids.TryAdd(variable, _ids.Count);
        return new JsonObject { ["type"] = type, ["name"] = variable.Name, ["id"] = _ids[variable] };
    }
}
