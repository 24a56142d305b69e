using System.Globalization;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Armadillo.Testing.Identity;

/// <summary>
/// Fingerprints in a form that a later process can compare with its own. It also has what changes between processes: the files that the
/// values name, and the builds of the code that they call. Each part has a name and a hash.
/// </summary>
internal sealed class StoredFingerprint
{
    private const int MaxFiles = 20_000;
    private const int MaxPathTextLength = 4096;
    private static readonly char[] _separators = [' ', '\n', '\r', '=', ',', ';', ':', '"', '\''];

    /// <summary>They change all the time, and a spec names them as places to write, often within a container.</summary>
    private static readonly string[] _systemDirectories =
        ["/tmp", "/var/tmp", "/run", "/var/run", "/var/log", "/dev", "/dev/shm", "/proc", "/sys"];

    private readonly SortedDictionary<string, string> _parts = new(StringComparer.Ordinal);
    private readonly HashSet<Module> _modules = [];
    private readonly HashSet<string> _examinedTexts = new(StringComparer.Ordinal);
    private int _fileCount;

    /// <summary>The hashes by the names of the parts.</summary>
    public IReadOnlyDictionary<string, string> Parts => _parts;

    /// <summary>Returns the name of a part that differs; null when all are the same.</summary>
    public static string? FindDifference(IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> now) =>
        before.Keys.Union(now.Keys).FirstOrDefault(part => before.GetValueOrDefault(part) != now.GetValueOrDefault(part));

    /// <summary>Returns one hash of all parts.</summary>
    public string ComputeHash() => Hash(_parts.SelectMany(part => new[] { part.Key, part.Value }));

    /// <summary>Adds a fingerprint with the files and the code that its parts refer to.</summary>
    /// <param name="fingerprint">The fingerprint.</param>
    /// <param name="mayNameFiles">Returns whether a text may be a path of this machine. Default: every text may.</param>
    /// <exception cref="NotSupportedException">A part can differ in ways that cannot be seen. The message names it.</exception>
    public void Add(Fingerprint fingerprint, Func<FingerprintPart, bool>? mayNameFiles = null)
    {
        if (fingerprint.FirstOpaquePart is { } opaque)
        {
            throw new NotSupportedException($"{opaque.Path} is {opaque.Text}, whose content cannot be compared with that of a later run");
        }

        if (fingerprint.Parts is [var root, _, ..])
        {
            // The named parts say what has changed, but have lost their order.
            AddValue($"the structure of {root.Path}", Hash(fingerprint.Parts.Select(part => part.Text)));
        }

        foreach (var part in fingerprint.Parts)
        {
            AddValue(part.Path, part.Text);
            switch (part.Value)
            {
                case string text when mayNameFiles?.Invoke(part) != false:
                    AddNamedFiles(text);
                    break;
                case FileSystemInfo file:
                    AddNamedFiles(file.FullName);
                    break;
                case Type type:
                    AddCode(type);
                    break;
                case MethodInfo method:
                    Array.ForEach([method.DeclaringType!, .. method.GetGenericArguments()], AddCode);
                    break;
                case { } value:
                    AddCode(value.GetType());
                    break;
            }
        }
    }

    /// <summary>Adds a text. Several may have the same name.</summary>
    public void AddValue(string name, string text) => _parts[name] = Hash([_parts.GetValueOrDefault(name, ""), text]);

    /// <summary>Adds what can be seen of a change in the files or the directory that a text names.</summary>
    /// <exception cref="NotSupportedException">They are too many.</exception>
    public void AddNamedFiles(string text)
    {
        if (text.Length is 0 or > MaxPathTextLength || text.Contains('\0', StringComparison.Ordinal) || !_examinedTexts.Add(text))
        {
            return;
        }

        var path = Path.GetFullPath(text, AppContext.BaseDirectory);
        if (Directory.Exists(path) && path != Path.GetPathRoot(path) && !_systemDirectories.Contains(path.TrimEnd('/')))
        {
            var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 };
            var files = new DirectoryInfo(path).EnumerateFiles("*", options).Select(DescribeFile).Order(StringComparer.Ordinal);
            _parts[$"the directory {path}"] = Hash(files);
            return;
        }

        // Also as a part of an option or of a line of a configuration: --config=/etc/server.conf.
        var words = text.Split(_separators, StringSplitOptions.RemoveEmptyEntries);
        foreach (var file in words.Where(Path.IsPathRooted).Prepend(path).Where(File.Exists))
        {
            AddFile(file);
        }
    }

    /// <summary>Adds the build of a type, because what code does may change with each one, also where it only calls other code.</summary>
    public void AddCode(Type type)
    {
        Array.ForEach(type.GenericTypeArguments, AddCode);
        var module = type.Module;
        if (FrameworkTypes.Contains(type) || !_modules.Add(module))
        {
            return;
        }

        AddValue($"the code of {module.Name}", module.ModuleVersionId.ToString("N"));
        if (!module.Assembly.IsDynamic && module.Assembly.Location is { Length: > 0 } location)
        {
            foreach (var file in ReferencedAssemblies.Find(location))
            {
                AddFile(file);
            }
        }
    }

    /// <summary>Hashes the length of each text and its UTF-16 code units, so that no boundary and no character is lost.</summary>
    private static string Hash(IEnumerable<string> texts)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var text in texts)
        {
            hash.AppendData(BitConverter.GetBytes(text.Length));
            hash.AppendData(MemoryMarshal.AsBytes(text.AsSpan()));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..32];
    }

    private void AddFile(string path) => _parts[$"the file {path}"] = Hash([DescribeFile(new FileInfo(path))]);

    private string DescribeFile(FileInfo file) => ++_fileCount <= MaxFiles
        ? string.Create(CultureInfo.InvariantCulture, $"{file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks}")
        : throw new NotSupportedException($"'{file.DirectoryName}' and others have too many files to look for changes");
}
