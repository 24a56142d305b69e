using System.Collections.Concurrent;
using System.Reflection;
using Armadillo.Testing.Identity;

namespace Armadillo.Testing.Kits;

/// <summary>Asks the kits beside the tests for an executable, with the configured settings but without a fixture.</summary>
internal static class KitPrograms
{
    /// <summary>Each test asks, and a kit may start a process to answer.</summary>
    private static readonly ConcurrentDictionary<string, bool> _answers = new(StringComparer.Ordinal);

    private static readonly Lazy<List<UpCommandAttribute>> _kits = new(FindKits);

    public static bool IsInstalled(string name) => Path.GetFileName(name) == name && _answers.GetOrAdd(name, Ask);

    private static bool Ask(string name) => _kits.Value.Exists(kit => kit.CreateConfiguredSpec().FindProgram(name) is not null);

    /// <summary>A kit may not be loaded yet, so the files are searched for those that reference this assembly.</summary>
    private static List<UpCommandAttribute> FindKits()
    {
        var core = Path.Combine(AppContext.BaseDirectory, $"{typeof(KitPrograms).Assembly.GetName().Name}.dll");
        var files = Directory.GetFiles(AppContext.BaseDirectory, "*.dll").Where(path => ReferencedAssemblies.References(path, core));
        return [.. files.SelectMany(ReadDeclarations)];
    }

    private static IEnumerable<UpCommandAttribute> ReadDeclarations(string path)
    {
        try
        {
            return Assembly.Load(AssemblyName.GetAssemblyName(path)).GetCustomAttributes<UpCommandAttribute>();
        }
        catch (Exception e) when (e is IOException or BadImageFormatException or TypeLoadException)
        {
            // The tests do not use this file, or one that it needs.
            return [];
        }
    }
}
