using System.Text;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Sanitizers;

/// <summary>Makes the sanitizers of one instance write into its log directory, and reads what they wrote, each report once.</summary>
/// <param name="environment">Environment of the process.</param>
/// <param name="directory">The log directory.</param>
/// <param name="isDirectoryVisible">Whether the process can write there; a container may not see it, and then reports are in its log.</param>
/// <param name="previous">The log of the previous run, which has read the older reports.</param>
internal sealed class SanitizerLog(IReadOnlyDictionary<string, string> environment, string directory, bool isDirectoryVisible = true, SanitizerLog? previous = null)
{
    private const long MaxReadBytes = 16 * 1024 * 1024;

    /// <summary>What the user sets wins, option by option.</summary>
    private static readonly (string Variable, string Options)[] Defaults =
    [
        ("ASAN_OPTIONS", ""),
        ("LSAN_OPTIONS", ""),
        ("UBSAN_OPTIONS", "print_stacktrace=1"),
        ("TSAN_OPTIONS", "second_deadlock_stack=1"),
    ];

    private readonly Dictionary<string, long> _positions = previous?._positions ?? new(StringComparer.Ordinal);
    private readonly Lock _lock = new();

    /// <summary>The environment of the process with the options added.</summary>
    internal IReadOnlyDictionary<string, string> Environment { get; } = isDirectoryVisible ? AddLogOptions(environment, directory) : environment;

    /// <summary>The reports since the last call, of the process and its children.</summary>
    internal List<SanitizerReport> ReadNew()
    {
        lock (_lock)
        {
            var reports = new List<SanitizerReport>();
            foreach (var prefix in GetPathPrefixes())
            {
                // Without the directory there are no reports either.
                FileErrors.Ignore(() =>
                {
                    foreach (var path in Directory.EnumerateFiles(Path.GetDirectoryName(prefix)!, $"{Path.GetFileName(prefix)}.*"))
                    {
                        reports.AddRange(SanitizerOutput.Parse(ReadNew(path)));
                    }
                });
            }

            return SanitizerOutput.Merge(reports);
        }
    }

    internal static Dictionary<string, string> AddLogOptions(IReadOnlyDictionary<string, string> environment, string directory)
    {
        var composed = new Dictionary<string, string>(environment, StringComparer.Ordinal);
        foreach (var (variable, options) in Defaults)
        {
            var userOptions = composed.GetValueOrDefault(variable, "");
            string[] defaults = [options, $"log_path={Quote(Path.Combine(directory, "sanitizer"))}"];
            composed[variable] = string.Join(':', defaults
                .Where(option => option.Length > 0 && !userOptions.Contains(option[..(option.IndexOf('=') + 1)], StringComparison.Ordinal))
                .Concat(userOptions.Length > 0 ? [userOptions] : []));
        }

        return composed;
    }

    private IEnumerable<string> GetPathPrefixes() => Defaults
        .Select(option => FindLogPath(Environment.GetValueOrDefault(option.Variable, "")))
        .Append(Path.Combine(directory, "valgrind"))
        .OfType<string>()
        .Where(path => path.StartsWith('/'))
        .Distinct(StringComparer.Ordinal);

    private static string? FindLogPath(string options)
    {
        var start = options.IndexOf("log_path=", StringComparison.Ordinal);
        if (start < 0)
        {
            return null;
        }

        var value = options[(start + "log_path=".Length)..];
        var end = value is ['\'' or '"', ..] ? value.IndexOf(value[0], 1) : value.IndexOfAny([':', ',', ' ']);
        return (end < 0 ? value : value[..end]).Trim('\'', '"');
    }

    /// <summary>Colons, commas and spaces separate options.</summary>
    private static string Quote(string path) => path.AsSpan().IndexOfAny(':', ',', ' ') < 0 ? path : $"'{path}'";

    private string ReadNew(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        file.Position = Math.Min(_positions.GetValueOrDefault(path), file.Length);
        var buffer = new byte[(int)Math.Min(MaxReadBytes, file.Length - file.Position)];
        var length = file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false);

        // Whatever is written meanwhile is read next time.
        _positions[path] = file.Position;
        return Encoding.UTF8.GetString(buffer, 0, length);
    }
}
