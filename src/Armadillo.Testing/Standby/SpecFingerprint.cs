using System.Collections;
using System.Globalization;
using System.Net;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Standby;

/// <summary>
/// Describes everything that a spec consists of, so that a later process can tell whether its spec is the same: values, the files that they name, and the code that
/// it calls. Each part has a name and a hash.
/// </summary>
internal sealed class SpecFingerprint
{
    private const int MaxFiles = 20_000;
    private const int MaxTextLength = 4096;
    private static readonly char[] _separators = [' ', '\n', '\r', '=', ',', ';', ':', '"', '\''];

    /// <summary>
    /// How the variables begin that shells, terminals, editors and build tools set, each run other ones, and that no server needs. Those of this library change specs and plans.
    /// </summary>
    private static readonly string[] _variablesOfTools =
    [
        "_", "SHLVL", "PWD", "OLDPWD", "TERM", "COLUMNS", "LINES", "TMUX", "WINDOWID", "SSH_", "XDG_SESSION_", "VSCODE_", "RESHARPER_", "JETBRAINS_",
        "ARMADILLO_", "DOTNET_HOST_PATH", "DOTNET_CLI_", "DOTNET_NUGET_", "NUGET_", "MSBUILD", "VSTEST_", "TESTINGPLATFORM_",
    ];

    /// <summary>They change all the time, and a spec names them as places to write, often within a container.</summary>
    private static readonly string[] _systemDirectories =
        ["/tmp", "/var/tmp", "/run", "/var/run", "/var/log", "/dev", "/dev/shm", "/proc", "/sys"];

    private readonly SortedDictionary<string, string> _parts = new(StringComparer.Ordinal);
    private readonly HashSet<object> _visited = new(ReferenceEqualityComparer.Instance);
    private int _fileCount;

    private SpecFingerprint()
    {
    }

    /// <exception cref="NotSupportedException">A part of the spec can differ in ways that cannot be seen. The message names it.</exception>
    public static IReadOnlyDictionary<string, string> Describe(ITopologySpec spec)
    {
        var fingerprint = new SpecFingerprint();
        fingerprint.AddCode(typeof(SpecFingerprint).Module);
        fingerprint.Add(spec.GetType().Name, spec);
        return fingerprint._parts;
    }

    /// <summary>Describes command lines, environments, programs and containers.</summary>
    public static IReadOnlyDictionary<string, string> Describe(TopologyPlan plan)
    {
        var fingerprint = new SpecFingerprint();
        foreach (var instance in plan.Instances)
        {
            var name = instance.Spec.Name;
            fingerprint.AddText($"the program of {name}", instance.Program);
            fingerprint.Add($"the container of {name}", instance.Spec.Container);
            fingerprint.AddText($"the working directory of {name}", instance.WorkingDirectory, plan.Workspace.Directory);
            for (var i = 0; i < instance.Arguments.Count; i++)
            {
                fingerprint.AddText(string.Create(CultureInfo.InvariantCulture, $"argument {i + 1} of {name}"), instance.Arguments[i], plan.Workspace.Directory);
            }

            foreach (var (variable, value) in instance.Environment.Where(variable => !BelongsToTestRun(variable.Key)))
            {
                fingerprint._parts[$"variable {variable} of {name}"] = Hash(value);
            }
        }

        return fingerprint._parts;
    }

    /// <summary>Returns the name of a part that differs; null when all are the same.</summary>
    public static string? FindDifference(IReadOnlyDictionary<string, string> before, IReadOnlyDictionary<string, string> now) =>
        before.Keys.Union(now.Keys).FirstOrDefault(part => before.GetValueOrDefault(part) != now.GetValueOrDefault(part));

    private static bool BelongsToTestRun(string variable) => Array.Exists(_variablesOfTools, prefix => variable.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..16];

    private void Add(string name, object? value)
    {
        switch (value)
        {
            case null:
                _parts[name] = "";
                break;
            case string text:
                AddText(name, text);
                break;
            case Type type:
                _parts[name] = Hash(type.ToString());
                AddCode(type.Module);
                break;
            case Delegate code:
                foreach (var method in code.GetInvocationList())
                {
                    _parts[name] = Hash($"{_parts.GetValueOrDefault(name)}{method.Method.DeclaringType}.{method.Method}");
                    AddCode(method.Method.Module);
                    Add($"{name}()", method.Target);
                }

                break;
            case Uri or Version or Regex or CultureInfo or EndPoint or IPAddress or IFormattable:
                _parts[name] = Hash(string.Create(CultureInfo.InvariantCulture, $"{value}"));
                break;
            case bool or char:
                _parts[name] = Hash($"{value}");
                break;
            case ContainerMount mount:
                // Its target is no path of this machine.
                _parts[name] = Hash($"{mount} {mount.Options}");
                AddText($"{name}.{nameof(mount.Source)}", mount.Source);
                break;
            case FileSystemInfo file:
                AddText(name, file.FullName);
                break;
            case IDictionary items:
                foreach (DictionaryEntry item in items)
                {
                    Add($"{name}[{item.Key}]", item.Value);
                }

                break;
            case IEnumerable items when value.GetType() is var type && (type.IsArray || IsFromSystem(type) || type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false)):
                AddItems(name, items);
                break;
            default:
                AddFields(name, value);
                break;
        }
    }

    /// <summary>Sets have no order that another process would repeat.</summary>
    private void AddItems(string name, IEnumerable items)
    {
        var index = 0;
        var isSet = items.GetType().GetInterfaces().Any(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadOnlySet<>));
        foreach (var item in isSet ? items.Cast<object>().OrderBy(item => item.ToString(), StringComparer.Ordinal) : items.Cast<object?>())
        {
            Add(string.Create(CultureInfo.InvariantCulture, $"{name}[{index++}]"), item);
        }

        _parts[name + ".Count"] = index.ToString(CultureInfo.InvariantCulture);
    }

    private void AddFields(string name, object value)
    {
        var type = value.GetType();
        if (!type.IsValueType && !_visited.Add(value))
        {
            return;
        }

        if (IsFromSystem(type) && !type.IsValueType)
        {
            throw new NotSupportedException($"{name} is a {type.Name}, whose content cannot be compared with that of a later run");
        }

        if (value is ITopologySpec spec)
        {
            AddCode(type.Module);
            foreach (var file in spec.FindInputFiles())
            {
                AddText($"{name} uses {file}", file);
            }
        }

        _parts[name] = Hash(type.ToString());
        for (var declaringType = type; declaringType is not null && declaringType != typeof(object); declaringType = declaringType.BaseType)
        {
            foreach (var field in declaringType.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly))
            {
                // The field of a property is named <Property>k__BackingField.
                Add($"{name}.{field.Name.Split('>')[0].TrimStart('<')}", field.GetValue(value));
            }
        }
    }

    /// <summary>Adds a text and, when it names a file or directory, what can be seen of a change in it.</summary>
    private void AddText(string name, string text, string? ignoredDirectory = null)
    {
        _parts[name] = Hash(text);
        if (text.Length is 0 or > MaxTextLength || text.Contains('\0', StringComparison.Ordinal) || (ignoredDirectory is not null && text.Contains(ignoredDirectory, StringComparison.Ordinal)))
        {
            return;
        }

        var path = Path.GetFullPath(text, AppContext.BaseDirectory);
        if (Directory.Exists(path) && path != Path.GetPathRoot(path) && !_systemDirectories.Contains(path.TrimEnd('/')))
        {
            var files = new DirectoryInfo(path).EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = 0 })
                .Select(DescribeFile).Order(StringComparer.Ordinal);
            _parts[$"the directory {path}"] = Hash(string.Join('\n', files));
            return;
        }

        // Also as a part of an option or of a line of a configuration: --config=/etc/server.conf.
        foreach (var file in text.Split(_separators, StringSplitOptions.RemoveEmptyEntries).Where(Path.IsPathRooted).Prepend(path).Where(File.Exists))
        {
            AddFile(file);
        }
    }

    private string DescribeFile(FileInfo file) => ++_fileCount <= MaxFiles
        ? string.Create(CultureInfo.InvariantCulture, $"{file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks}")
        : throw new NotSupportedException($"'{file.DirectoryName}' and others have too many files to look for changes");

    /// <summary>What code does may change with each build, also where it only calls other code.</summary>
    private void AddCode(Module module)
    {
        if (!_parts.TryAdd($"the code of {module.Name}", module.ModuleVersionId.ToString("N")) || module.Assembly.Location.Length == 0)
        {
            return;
        }

        foreach (var file in ReferencedAssemblies.Find(module.Assembly.Location))
        {
            AddFile(file);
        }
    }

    private void AddFile(string path) => _parts[$"the file {path}"] = Hash(DescribeFile(new FileInfo(path)));

    private static bool IsFromSystem(Type type) => type.Assembly == typeof(object).Assembly || type.Assembly.GetName().Name!.StartsWith("System.", StringComparison.Ordinal);
}
