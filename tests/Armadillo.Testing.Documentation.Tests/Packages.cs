using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.CodeAnalysis;

namespace Armadillo.Testing.Documentation.Tests;

/// <summary>The packages that a page can name: all that this project references, with the dependencies that NuGet has resolved.</summary>
internal static class Packages
{
    private const string Runtime = "Microsoft.NETCore.App";

    /// <summary>Its project references every kit, but its package is installed, not referenced.</summary>
    private const string Tool = "Armadillo.Testing.Tool";

    private static readonly Dictionary<string, Package> _packages = ReadPackages();

    private static readonly Dictionary<string, MetadataReference> _assemblies =
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).DistinctBy(Path.GetFileName)
        .ToDictionary(path => Path.GetFileName(path), MetadataReference (path) => MetadataReference.CreateFromFile(path));

    /// <summary>Returns the names that are packages, and those of all their dependencies.</summary>
    public static IReadOnlySet<string> Resolve(IEnumerable<string> names)
    {
        var resolved = new HashSet<string>();
        var pending = new Queue<string>(names.Where(name => name != Tool).Append(Runtime));
        while (pending.TryDequeue(out var name))
        {
            if (_packages.TryGetValue(name, out var package) && resolved.Add(name))
            {
                package.Dependencies.ForEach(pending.Enqueue);
            }
        }

        return resolved;
    }

    public static IEnumerable<MetadataReference> GetAssemblies(IEnumerable<string> packages) =>
        packages.SelectMany(name => _packages[name].Files).Distinct().Where(_assemblies.ContainsKey).Select(file => _assemblies[file]);

    private static Dictionary<string, Package> ReadPackages()
    {
        using var assets = JsonDocument.Parse(File.ReadAllBytes(Path.Combine(AppContext.BaseDirectory, "project.assets.json")));
        var packages = assets.RootElement.GetProperty("targets").EnumerateObject().Single().Value.EnumerateObject().ToDictionary(
            package => package.Name.Split('/')[0],
            package => new Package(
                [.. GetNames(package.Value, "compile").Select(path => Path.GetFileName(path))],
                [.. GetNames(package.Value, "dependencies"), .. GetNames(package.Value, "frameworkReferences")]));
        packages[Runtime] = ReadFramework(RuntimeEnvironment.GetRuntimeDirectory());
        packages["Microsoft.AspNetCore.App"] =
            ReadFramework(Path.GetDirectoryName(typeof(Microsoft.AspNetCore.Builder.WebApplication).Assembly.Location)!);
        return packages;
    }

    private static Package ReadFramework(string directory) =>
        new([.. Directory.GetFiles(directory, "*.dll").Select(path => Path.GetFileName(path))], []);

    private static IEnumerable<string> GetNames(JsonElement package, string property) =>
        !package.TryGetProperty(property, out var names) ? []
        : names.ValueKind == JsonValueKind.Array ? names.EnumerateArray().Select(name => name.GetString()!)
        : names.EnumerateObject().Select(name => name.Name);

    private sealed record Package(List<string> Files, List<string> Dependencies);
}
