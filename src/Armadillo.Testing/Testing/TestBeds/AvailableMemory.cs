using System.Globalization;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.TestBeds;

/// <summary>Memory that processes can still allocate: the free memory of the machine, capped by the limits of this process's cgroups.</summary>
internal static class AvailableMemory
{
    private static readonly (string Limit, string Usage)[] Files = [("memory.max", "memory.current"), ("memory.limit_in_bytes", "memory.usage_in_bytes")];

    /// <summary>Number of bytes; <see cref="long.MaxValue"/> where the system does not provide it.</summary>
    /// <param name="root">Root directory of the file system. Default: the system's.</param>
    public static long Read(string root = "/")
    {
        var cgroups = ReadLines(Path.Combine(root, "proc/self/cgroup")).Select(line => line.Split(':', 3)).Where(parts => parts.Length == 3).ToList();
        var limits = cgroups
            // Version 2 has one line without controllers; version 1 has one for the memory controller with a directory of its own.
            .Where(parts => parts[1].Length == 0 || parts[1].Split(',').Contains("memory"))
            .SelectMany(parts => GetGroupAndParents(Path.Combine(root, "sys/fs/cgroup", parts[1].Length == 0 ? "" : "memory"), parts[2]))
            .Select(GetRemaining);
        return limits.Prepend(GetMachineMemory(root)).Min();
    }

    private static long GetMachineMemory(string root) =>
        ReadLines(Path.Combine(root, "proc/meminfo")).FirstOrDefault(l => l.StartsWith("MemAvailable:", StringComparison.Ordinal))?.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [_, var kilobytes, ..]
        && long.TryParse(kilobytes, CultureInfo.InvariantCulture, out var value)
            ? value * 1024
            : long.MaxValue;

    /// <summary>The limit of every group on the way to the root counts. In a container only the root itself may be mounted.</summary>
    private static IEnumerable<string> GetGroupAndParents(string mount, string path)
    {
        for (var relative = path.Trim('/'); relative.Length > 0; relative = Path.GetDirectoryName(relative) ?? "")
        {
            yield return Path.Combine(mount, relative);
        }

        yield return mount;
    }

    private static long GetRemaining(string group)
    {
        foreach (var (limit, usage) in Files)
        {
            if (ReadNumber(Path.Combine(group, limit)) is { } maxBytes && ReadNumber(Path.Combine(group, usage)) is { } usedBytes)
            {
                // The page cache counts as used, but is reclaimed under pressure.
                var cache = ReadLines(Path.Combine(group, "memory.stat")).FirstOrDefault(l => l.StartsWith("inactive_file ", StringComparison.Ordinal))?.Split(' ')[1];
                return Math.Max(0, maxBytes - usedBytes + (long.TryParse(cache, CultureInfo.InvariantCulture, out var reclaimable) ? reclaimable : 0));
            }
        }

        return long.MaxValue;
    }

    private static long? ReadNumber(string file) =>
        ReadLines(file).FirstOrDefault() is { } text && long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static string[] ReadLines(string file) => FileErrors.ReadOr([], () => File.Exists(file) ? File.ReadAllLines(file) : []);
}
