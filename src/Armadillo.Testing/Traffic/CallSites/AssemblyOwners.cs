using System.Collections.Concurrent;
using System.Reflection;
using System.Text.Json;

namespace Armadillo.Testing.CallSites;

/// <summary>Whose code an assembly has.</summary>
internal enum AssemblyOwner
{
    /// <summary>The runtime or a package.</summary>
    Library,

    /// <summary>A project of the user, including the tests.</summary>
    Application,

    /// <summary>This library.</summary>
    Testing,
}

/// <summary>
/// Tells the user's assemblies from libraries. Symbols cannot: packages embed theirs, and the paths in a deterministic build of an
/// application look like those of a package. The dependency file of the test process says which assemblies come from projects.
/// </summary>
internal sealed class AssemblyOwners
{
    /// <summary>All assemblies of this library have metadata with this key, because they may be referenced as projects too.</summary>
    private const string Marker = "Armadillo.Testing.Library";

    private static readonly Lazy<Dictionary<string, AssemblyOwner>> _dependencies = new(ReadDependencies);

    private readonly ConcurrentDictionary<Assembly, AssemblyOwner> _owners = [];

    public AssemblyOwner Get(Assembly assembly) => _owners.GetOrAdd(assembly, Classify);

    private static AssemblyOwner Classify(Assembly assembly)
    {
        if (assembly.IsDynamic)
        {
            return AssemblyOwner.Library;
        }

        if (assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Any(metadata => metadata.Key == Marker))
        {
            return AssemblyOwner.Testing;
        }

        if (_dependencies.Value.TryGetValue(assembly.GetName().Name ?? "", out var owner))
        {
            return owner;
        }

        // A build copies the symbol files of projects, and not those of packages.
        return File.Exists(Path.ChangeExtension(assembly.Location, ".pdb")) ? AssemblyOwner.Application : AssemblyOwner.Library;
    }

    private static Dictionary<string, AssemblyOwner> ReadDependencies()
    {
        var owners = new Dictionary<string, AssemblyOwner>(StringComparer.OrdinalIgnoreCase);
        foreach (var path in $"{AppContext.GetData("APP_CONTEXT_DEPS_FILES")}".Split(';').Where(File.Exists))
        {
            using var document = JsonDocument.Parse(File.ReadAllText(path));
            var libraries = document.RootElement.GetProperty("libraries");
            var targets = document.RootElement.GetProperty("targets").EnumerateObject();
            foreach (var library in targets.SelectMany(target => target.Value.EnumerateObject()))
            {
                var type = libraries.GetProperty(library.Name).GetProperty("type").GetString();
                if (type is "project" or "package" && library.Value.TryGetProperty("runtime", out var files))
                {
                    foreach (var file in files.EnumerateObject())
                    {
                        owners.TryAdd(
                            Path.GetFileNameWithoutExtension(file.Name),
                            type == "project" ? AssemblyOwner.Application : AssemblyOwner.Library);
                    }
                }
            }
        }

        return owners;
    }
}
