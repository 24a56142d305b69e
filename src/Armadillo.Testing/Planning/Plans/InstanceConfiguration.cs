using System.Globalization;
using System.Text.RegularExpressions;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Plans;

/// <summary>
/// What an instance was told: its arguments, its own variables and its configuration files. It shows whom the instance knows.
/// </summary>
internal sealed partial class InstanceConfiguration(InstancePlan plan)
{
    private const int MaxFileSize = 64 * 1024;
    private const int MaxFiles = 100;

    /// <summary>The name of the startup hook and of its rules, which list ports that the instance does not know.</summary>
    private const string HookFiles = "armadillo-startup-hook.";

    private HashSet<int> Numbers => field ??= ListNumbers(ReadTexts());

    /// <summary>Returns the numbers in texts that may be ports.</summary>
    public static HashSet<int> ListNumbers(IEnumerable<string> texts) =>
        [.. texts.SelectMany(text => Number().Matches(text)).Select(match => int.Parse(match.ValueSpan, CultureInfo.InvariantCulture))];

    /// <summary>Returns the first of the ports that it contains; null for none.</summary>
    public int? FindPort(IEnumerable<KeyValuePair<string, int>> ports) =>
        ports.Where(port => Numbers.Contains(port.Value)).Select(port => (int?)port.Value).FirstOrDefault();

    [GeneratedRegex(@"(?<![\w.])[0-9]{1,5}(?![\w.])")]
    private static partial Regex Number();

    private IEnumerable<string> ReadTexts()
    {
        var variables = plan.Environment.Where(variable => Environment.GetEnvironmentVariable(variable.Key) != variable.Value);
        return [.. plan.Arguments, .. variables.Select(variable => variable.Value), .. FileErrors.ReadOr([], ReadFiles)];
    }

    private List<string> ReadFiles()
    {
        var directories = plan.Allocation.Directories;
        string[] written = [directories.Data, directories.Disk, directories.Log, directories.Temporary];
        var root = new DirectoryInfo(directories.Root);
        var nested = root.EnumerateDirectories().Where(directory => !written.Contains(directory.FullName))
            .SelectMany(directory => directory.EnumerateFiles("*", new EnumerationOptions { RecurseSubdirectories = true }));
        return
        [
            .. root.EnumerateFiles().Where(file => !file.Name.StartsWith(HookFiles, StringComparison.Ordinal))
                .Concat(nested).Where(file => file.Length is > 0 and <= MaxFileSize).Take(MaxFiles)
                .Select(file => FileErrors.ReadOr("", () => File.ReadAllText(file.FullName))),
        ];
    }
}
