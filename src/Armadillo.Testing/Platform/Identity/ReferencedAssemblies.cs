using System.Collections.Concurrent;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Armadillo.Testing.Identity;

/// <summary>Finds what an assembly can call. A change there does not always change the assembly itself.</summary>
internal static class ReferencedAssemblies
{
    private static readonly ConcurrentDictionary<string, IReadOnlyList<string>> _references = new(StringComparer.Ordinal);

    /// <summary>Returns the files beside the test assembly that an assembly refers to, also indirectly.</summary>
    /// <param name="path">The assembly.</param>
    public static IReadOnlyCollection<string> Find(string path)
    {
        var files = new HashSet<string>(StringComparer.Ordinal);
        var pending = new Queue<string>([path]);
        while (pending.TryDequeue(out var next))
        {
            foreach (var file in _references.GetOrAdd(next, Read).Where(files.Add))
            {
                pending.Enqueue(file);
            }
        }

        return files;
    }

    /// <summary>Returns whether a file is an assembly that references another one directly.</summary>
    public static bool References(string path, string other)
    {
        try
        {
            return _references.GetOrAdd(path, Read).Contains(other);
        }
        catch (BadImageFormatException)
        {
            return false;
        }
    }

    private static List<string> Read(string path)
    {
        using var reader = new PEReader(File.OpenRead(path));
        if (!reader.HasMetadata)
        {
            return [];
        }

        var metadata = reader.GetMetadataReader();
        return [.. metadata.AssemblyReferences.Select(reference => Path.Combine(AppContext.BaseDirectory, metadata.GetString(metadata.GetAssemblyReference(reference).Name) + ".dll")).Where(File.Exists)];
    }
}
