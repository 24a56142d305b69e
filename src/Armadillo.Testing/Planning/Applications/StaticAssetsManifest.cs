using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Applications;

/// <summary>
/// A corrected copy of the file in which the build of a web application lists the directories of its static files. Their paths are
/// absolute, and in the Development environment ASP.NET Core does not start when one of them is missing.
/// </summary>
internal sealed class StaticAssetsManifest
{
    /// <summary>Sets <c>WebHostDefaults.StaticWebAssetsKey</c>.</summary>
    public const string Variable = "ASPNETCORE_STATICWEBASSETS";

    private const string RootsKey = "ContentRoots";

    private readonly JsonNode _content;
    private readonly List<string> _roots;

    private StaticAssetsManifest(JsonNode content, List<string> roots) => (_content, _roots) = (content, roots);

    /// <returns>Null when the application has no such file, or when it needs no correction.</returns>
    public static StaticAssetsManifest? FindOutdated(string assemblyPath, BuiltTree tree)
    {
        var path = Path.ChangeExtension(assemblyPath, ".staticwebassets.runtime.json");
        if (!File.Exists(path) || Parse(path) is not JsonObject content || content[RootsKey] is not JsonArray items)
        {
            return null;
        }

        List<string> recorded = [.. items.Select(item => $"{item}")];
        var roots = recorded.ConvertAll(tree.Locate);
        return roots.SequenceEqual(recorded) && roots.TrueForAll(Directory.Exists) ? null : new StaticAssetsManifest(content, roots);
    }

    public static KeyValuePair<string, string> GetVariable(string directory) => new(Variable, GetPath(directory));

    /// <summary>Writes the copy.</summary>
    /// <param name="directory">That of the instance.</param>
    /// <param name="cancellationToken">Cancels the write.</param>
    /// <exception cref="DirectoryNotFoundException">A directory exists neither at its recorded path nor in the moved tree.</exception>
    public Task WriteAsync(string directory, CancellationToken cancellationToken)
    {
        if (_roots.FindAll(root => !Directory.Exists(root)) is [_, ..] missing)
        {
            throw new DirectoryNotFoundException($"The application would run without the static files of {string.Join(", ", missing)}. "
                + $"Copy them with the build. To use only wwwroot, write Environment = {{ [\"{Variable}\"] = \"none\" }} in its spec.");
        }

        var content = _content.DeepClone();
        content[RootsKey] = new JsonArray([.. _roots.Select(root => (JsonNode)root)]);
        return File.WriteAllTextAsync(GetPath(directory), content.ToJsonString(), cancellationToken);
    }

    private static string GetPath(string directory) => Path.Combine(directory, "staticwebassets.runtime.json");

    private static JsonNode? Parse(string path)
    {
        try
        {
            return JsonNode.Parse(File.ReadAllText(path), documentOptions: new JsonDocumentOptions { MaxDepth = 200 });
        }
        catch (JsonException)
        {
            // The application reports that better.
            return null;
        }
    }
}
