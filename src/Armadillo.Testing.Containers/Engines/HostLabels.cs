using System.Globalization;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>The labels that identify what a test host creates in an engine, also for later runs.</summary>
internal static class HostLabels
{
    /// <summary>Name of the label whose value differs for each connection.</summary>
    internal const string Connection = "armadillo.host";

    /// <summary>Name of the label that says which process deletes what is left: where it runs, its pid and its start time.</summary>
    internal const string Owner = "armadillo.owner";

    private static readonly string _pidScope = GetPidScope();

    /// <param name="guardian">The process that deletes what is left. Default: this one.</param>
    internal static IDictionary<string, string> Create(ProcessIdentity? guardian = null)
    {
        var owner = guardian ?? new ProcessIdentity(Environment.ProcessId, ProcessTable.GetStartTicks(Environment.ProcessId) ?? 0);
        return new Dictionary<string, string>
        {
            [Connection] = Guid.NewGuid().ToString("N"),
            [Owner] = string.Create(CultureInfo.InvariantCulture, $"{_pidScope}/{owner.Pid}/{owner.StartTicks}"),
        };
    }

    /// <summary>Whether the owner is still alive; <see langword="null"/> when it is not visible from here: another machine, another container, an earlier boot.</summary>
    internal static bool? IsAlive(string owner) => owner.Split('/') is [var pidScope, var pid, var startTicks] && pidScope == _pidScope
        ? ProcessTable.IsRunning(int.Parse(pid, CultureInfo.InvariantCulture), long.Parse(startTicks, CultureInfo.InvariantCulture))
        : null;

    /// <summary>Identifies the boot and the namespace, because a pid is valid only within both.</summary>
    private static string GetPidScope()
    {
        if (!HostPlatform.IsLinux)
        {
            return Environment.MachineName;
        }

        try
        {
            var pidNamespace = File.ResolveLinkTarget("/proc/self/ns/pid", returnFinalTarget: false)?.Name;
            return $"{File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim()}-{string.Concat((pidNamespace ?? "").Where(char.IsAsciiDigit))}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Environment.MachineName;
        }
    }
}
