using System.Reflection;
using System.Runtime.Loader;

namespace Armadillo.Testing.Configuration;

/// <summary>
/// Finds the <c>ArmadilloDefaults</c> of the test project. The build puts it in the assembly too, because a test runner may bring its own
/// <c>runtimeconfig.json</c>.
/// </summary>
internal static class BuiltLevel
{
    /// <summary>Defaults.targets has the same name.</summary>
    private const string Key = "Armadillo.Testing.Defaults";

    /// <summary>Console.targets puts this into the file of every project, also of one without a level.</summary>
    private const string KeyOfEveryProject = "Armadillo.Testing.SdkVersion";

    /// <summary>Null for a project without the property.</summary>
    public static string? OfCurrentProcess { get; } =
        (HasOwnRuntimeConfiguration ? null : Read(Assembly.GetEntryAssembly()) ?? Find(ListLoadedAssemblies()))
        ?? AppContext.GetData(Key) as string;

    private static bool HasOwnRuntimeConfiguration => AppContext.GetData(KeyOfEveryProject) is not null;

    /// <summary>Returns the level of the assembly that a runner has loaded. One that another refers to is only a helper.</summary>
    internal static string? Find(IReadOnlyList<Assembly> loaded)
    {
        return loaded.Where(assembly => Read(assembly) is not null && !IsReferenced(assembly.GetName().Name)).Select(Read).FirstOrDefault();

        bool IsReferenced(string? name) => loaded.SelectMany(other => other.GetReferencedAssemblies()).Any(used => used.Name == name);
    }

    /// <summary>A runner may load several projects, each with this library, into contexts of their own.</summary>
    private static List<Assembly> ListLoadedAssemblies()
    {
        var context = AssemblyLoadContext.GetLoadContext(typeof(BuiltLevel).Assembly)!;
        var assemblies = context == AssemblyLoadContext.Default ? AppDomain.CurrentDomain.GetAssemblies() : context.Assemblies;
        return [.. assemblies.Where(one => !one.IsDynamic && !one.FullName!.StartsWith("System.", StringComparison.Ordinal))];
    }

    private static string? Read(Assembly? assembly)
    {
        try
        {
            return assembly?.GetCustomAttributes<AssemblyMetadataAttribute>().FirstOrDefault(entry => entry.Key == Key)?.Value;
        }
        catch (Exception e) when (e is IOException or TypeLoadException or BadImageFormatException)
        {
            // Another of its attributes comes from a missing assembly.
            return null;
        }
    }
}
