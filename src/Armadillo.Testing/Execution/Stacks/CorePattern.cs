using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Stacks;

/// <summary>Where the kernel puts core files, as <c>/proc/sys/kernel/core_pattern</c> says (core(5)).</summary>
/// <param name="Directory">The directory; <see langword="null"/> when nobody but the receiving program knows.</param>
/// <param name="FilePattern">File name with <c>*</c> for what is not known before the crash.</param>
/// <param name="Receiver">The program that cores are piped to; <see langword="null"/> when the kernel writes files.</param>
internal sealed partial record CorePattern(string? Directory, string FilePattern, string? Receiver = null)
{
    /// <summary>The pattern of this machine, for one process.</summary>
    internal static CorePattern Read(int pid, string workingDirectory) => FileErrors.ReadOr(new(workingDirectory, "core*"), () =>
    {
        var usesPid = File.ReadAllText("/proc/sys/kernel/core_uses_pid").Trim() != "0";
        return Parse(File.ReadAllText("/proc/sys/kernel/core_pattern"), usesPid, pid, workingDirectory);
    });

    internal static CorePattern Parse(string pattern, bool usesPid, int pid, string workingDirectory)
    {
        pattern = pattern.Trim();
        var pidText = pid.ToString(CultureInfo.InvariantCulture);
        if (pattern.StartsWith('|'))
        {
            var receiver = pattern[1..].Trim().Split(' ')[0];
            return Path.GetFileName(receiver) switch
            {
                "systemd-coredump" => new("/var/lib/systemd/coredump", $"core.*.{pidText}.*", receiver),
                "apport" => new("/var/lib/apport/coredump", $"core.*.{pidText}.*", receiver),
                _ => new(null, "", receiver),
            };
        }

        var expanded = Expand(pattern.Length == 0 ? "core" : pattern, pidText);
        if (usesPid && !pattern.Contains("%p", StringComparison.Ordinal))
        {
            expanded += $".{pidText}";
        }

        var full = Path.Combine(workingDirectory, expanded);
        return new CorePattern(Path.GetDirectoryName(full), Path.GetFileName(full));
    }

    /// <summary>The pid inside the file decides which match is right.</summary>
    private static string Expand(string pattern, string pid) => Specifier().Replace(pattern, specifier => specifier.Value switch
    {
        "%%" => "%",
        "%p" => pid,
        "%" => "",
        _ => "*",
    });

    [GeneratedRegex("%.?", RegexOptions.CultureInvariant | RegexOptions.Singleline)]
    private static partial Regex Specifier();
}
