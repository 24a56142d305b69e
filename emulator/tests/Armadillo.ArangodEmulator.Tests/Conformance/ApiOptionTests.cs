using System.Text.Json.Nodes;

namespace Armadillo.ArangodEmulator.Tests.Conformance;

[Collection(ConformanceServers.Collection)]
public sealed class ApiOptionTests(ConformanceServers servers)
{
    [ConformanceFact]
    public async Task Every_documented_option_of_a_served_route_is_implemented_refused_or_without_effect()
    {
        var listed =
            from line in await File.ReadAllLinesAsync(Path.Combine(AppContext.BaseDirectory, "Conformance", "api-options.txt"))
            let words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where words is [_, "implemented" or "refused" or "no-effect", ..]
            from name in words.Skip(2)
            select $"{words[0]}.md {name}";
        var documented =
            from result in (await servers.EndpointsAsync("single")).Concat(await servers.EndpointsAsync("coordinator"))
            where !result.NotEmulated
            from name in result.Endpoint.Parameters.Concat(AttributesOf(result.Endpoint.Body))
            select $"{result.Endpoint.File} {name}";

        Assert.Contains("documents.md versionAttribute", documented);
        Assert.Equal("", string.Join('\n', documented.Except(listed)));
    }

    /// <summary>Descends into groups of options, but not into definitions that are stored as a whole.</summary>
    private static IEnumerable<string> AttributesOf(JsonNode? body) =>
        from attribute in (body is JsonArray items ? items.FirstOrDefault() : body) as JsonObject ?? []
        let name = attribute.Key.TrimEnd('?')
        let isGroup = name is "options" or "keyOptions" or "users" or "collections" or "optimizer"
        from path in isGroup ? AttributesOf(attribute.Value).Select(inner => $"{name}.{inner}") : [name]
        select path;
}
