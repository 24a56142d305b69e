using System.Globalization;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>The labels that identify what a test host creates in an engine, also for later runs.</summary>
internal static class HostLabels
{
    /// <summary>Name of the label whose value differs for each connection.</summary>
    internal const string Connection = "armadillo.host";

    /// <summary>Name of the label that says which process deletes what is left: where it runs, its pid and its start time.</summary>
    internal const string Owner = "armadillo.owner";

    /// <summary>
    /// Name of the label that repeats the name of its resource. Labels spread: <c>docker commit</c> copies them to an image, and from there
    /// to the user's containers. Only a resource whose name equals this label is ours.
    /// </summary>
    internal const string Name = "armadillo.name";

    /// <summary>Name of the label that identifies the machine across its boots; empty where that is not possible.</summary>
    internal const string Machine = "armadillo.machine";

    private const int NotPermittedError = 1;

    private static readonly string _pidScope = GetPidScope();
    private static readonly string _machine = GetMachine();

    /// <param name="guardian">The process that deletes what is left. Default: this one.</param>
    internal static IDictionary<string, string> Create(ProcessIdentity? guardian = null)
    {
        var owner = guardian ?? new ProcessIdentity(Environment.ProcessId, ProcessTable.GetStartTicks(Environment.ProcessId) ?? 0);
        return new Dictionary<string, string>
        {
            [Connection] = Guid.NewGuid().ToString("N"),
            [Owner] = string.Create(CultureInfo.InvariantCulture, $"{_pidScope}/{owner.Pid}/{owner.StartTicks}"),
            [Machine] = _machine,
        };
    }

    /// <summary>Whether the owner is still alive; <see langword="null"/> when it is not visible from here: another machine, another container, an earlier boot.</summary>
    internal static bool? IsAlive(string owner)
    {
        if (owner.Split('/') is not [var pidScope, var pidText, var startText] || pidScope != _pidScope
            || !int.TryParse(pidText, NumberStyles.None, CultureInfo.InvariantCulture, out var pid)
            || !long.TryParse(startText, NumberStyles.None, CultureInfo.InvariantCulture, out var startTicks))
        {
            return null;
        }

        // With the mount option hidepid, /proc lacks the processes of other users. Signal 0 only asks whether one exists.
        if (HostPlatform.IsLinux && ProcessTable.GetStartTicks(pid) is null
            && Posix.Kill(pid, 0) != 0 && Marshal.GetLastPInvokeError() == NotPermittedError)
        {
            return null;
        }

        return ProcessTable.IsRunning(pid, startTicks);
    }

    /// <summary>Whether labels were created on this machine, but during another boot.</summary>
    internal static bool IsOfAnotherBoot(IDictionary<string, string> labels)
    {
        var bootId = _pidScope[..(_pidScope.LastIndexOf('-') + 1)];
        return _machine.Length > 0 && labels.TryGetValue(Machine, out var machine) && machine == _machine
            && !labels[Owner].StartsWith(bootId, StringComparison.Ordinal);
    }

    /// <summary>Returns the labels of a connection for one of its resources.</summary>
    internal static IDictionary<string, string> AddName(IDictionary<string, string> labels, string name) =>
        new Dictionary<string, string>(labels) { [Name] = name };

    /// <summary>Hashed, because the machine id is confidential (machine-id(5)). Cloned machines share it, but rarely their name.</summary>
    private static string GetMachine()
    {
        var id = HostPlatform.IsLinux ? FileErrors.ReadOr("", static () => File.ReadAllText("/etc/machine-id").Trim()) : "";
        if (id.Length == 0)
        {
            return "";
        }

        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{Machine} {id} {Environment.MachineName}")))[..32];
    }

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
