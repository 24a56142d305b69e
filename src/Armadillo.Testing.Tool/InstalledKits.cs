using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Tool;

/// <summary>Finds what kits declare for this command, in the assemblies beside it.</summary>
internal static class InstalledKits
{
    public static IReadOnlyList<UpCommandAttribute> Find() =>
    [
        .. Directory.GetFiles(AppContext.BaseDirectory, "*.dll").Order(StringComparer.Ordinal).Where(UsesCore)
            .SelectMany(ReadDeclarations),
    ];

    /// <summary>Lists words as text does: <c>single, agency or cluster</c>.</summary>
    public static string Join(IReadOnlyList<string> words, string conjunction) =>
        words.Count < 2 ? string.Concat(words) : $"{string.Join(", ", words.SkipLast(1))} {conjunction} {words[^1]}";

    private static IEnumerable<UpCommandAttribute> ReadDeclarations(string path)
    {
        try
        {
            return Assembly.LoadFrom(path).GetCustomAttributes<UpCommandAttribute>();
        }
        catch (FileNotFoundException)
        {
            // It needs a framework that this command lacks, as the package for ASP.NET Core does.
            return [];
        }
    }

    /// <summary>Reads the file only, because loading every assembly would take longer than most commands.</summary>
    private static bool UsesCore(string path)
    {
        using var file = new PEReader(File.OpenRead(path));
        if (!file.HasMetadata)
        {
            return false;
        }

        var reader = file.GetMetadataReader();
        return reader.AssemblyReferences.Any(handle => reader.StringComparer.Equals(reader.GetAssemblyReference(handle).Name, typeof(Topology).Assembly.GetName().Name!));
    }
}
