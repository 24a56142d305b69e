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
    private const string Variable = "ASPNETCORE_STATICWEBASSETS";

    private const string RootsKey = "ContentRoots";

    private readonly JsonNode _content;
    private readonly List<string> _roots;

    private StaticAssetsManifest(JsonNode content, List<string> roots) => (_content, _roots) = (content, roots);

    /// <summary>The directories that exist neither at their recorded path nor in the moved tree.</summary>
    public IEnumerable<string> MissingRoots => _roots.Where(root => !Directory.Exists(root));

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

    /// <summary>Writes the copy, with an empty directory in place of each missing one.</summary>
    /// <param name="directory">That of the instance.</param>
    /// <param name="cancellationToken">Cancels the write.</param>
    public Task WriteAsync(string directory, CancellationToken cancellationToken)
    {
        var empty = Directory.CreateDirectory(Path.Combine(directory, "no-static-files")).FullName + Path.DirectorySeparatorChar;
        var content = _content.DeepClone();
        content[RootsKey] = new JsonArray([.. _roots.Select(root => (JsonNode)(Directory.Exists(root) ? root : empty))]);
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
