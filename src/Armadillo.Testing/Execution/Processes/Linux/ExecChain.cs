using System.Globalization;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Processes;

/// <summary>
/// Small programs of util-linux and coreutils that change a setting and then exec the server, so that it applies before
/// the server's first instruction and the PID stays the same.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class ExecChain(string? setpriv, string? prlimit, string? nice)
{
    /// <summary>Whether servers die when their guardian is killed, even if no host is left to notice that.</summary>
    internal bool HasParentDeathSignal => setpriv is not null;

    /// <summary>Finds the programs that this machine has.</summary>
    internal static ExecChain Find() => new(FindUnlessBusyBox("setpriv"), FindUnlessBusyBox("prlimit"), SearchPath.Find("nice"));

    /// <summary>Whether the process is still setpriv, which sets the parent death signal and then executes the server.</summary>
    internal static bool IsSettingParentDeathSignal(int pid)
    {
        Span<byte> name = stackalloc byte[16];
        var length = ProcFile.Read(pid, "comm"u8, name);
        return length > 0 && name[..length].SequenceEqual("setpriv\n"u8);
    }

    /// <summary>The complete argument list; its first entry is the program to execute.</summary>
    internal List<string> Build(ProcessLaunch launch, string program)
    {
        var arguments = new List<string>(launch.Arguments.Count + 12);

        // A preloaded library (a sanitizer, say) is meant for the server; in setpriv it could break the start.
        if (setpriv is not null && !launch.Environment.ContainsKey("LD_PRELOAD"))
        {
            arguments.AddRange([setpriv, "--pdeathsig", "KILL", "--"]);
        }

        var limits = launch.Limits;
        if (limits.Nice is { } niceness)
        {
            AddNice(launch, arguments, niceness);
        }

        if (limits.CoreBytes is not null || limits.OpenFiles is not null || limits.AddressSpaceBytes is not null)
        {
            // Last, because few open files or little address space would hinder the others.
            arguments.Add(prlimit ?? throw ProgramFile.CreateLaunchException(
                launch, "limits need the program prlimit. Install util-linux, or ask for no limits."));
            AddLimit(launch, arguments, "core", ResourceNumber.Core, limits.CoreBytes);
            AddLimit(launch, arguments, "nofile", ResourceNumber.OpenFiles, limits.OpenFiles);
            AddLimit(launch, arguments, "as", ResourceNumber.AddressSpace, limits.AddressSpaceBytes);
            arguments.Add("--");
        }

        arguments.Add(program);
        arguments.AddRange(launch.Arguments);
        return arguments;
    }

    private static unsafe void AddLimit(ProcessLaunch launch, List<string> arguments, string name, int resource, long? value)
    {
        if (value is not { } limit)
        {
            return;
        }

        LibC.ResourceLimit current;
        if (LibC.GetLimit(resource, &current) == 0 && (limit == long.MaxValue ? ulong.MaxValue : (ulong)limit) > current.Hard)
        {
            var hard = current.Hard.ToString(CultureInfo.InvariantCulture);
            var requestedLimit = limit.ToString(CultureInfo.InvariantCulture);
            throw ProgramFile.CreateLaunchException(
                launch,
                $"the limit '{name}' of {requestedLimit} is above the hard limit {hard} of this process. Ask for less, or raise it with ulimit -H.");
        }

        var text = limit == long.MaxValue ? "unlimited" : limit.ToString(CultureInfo.InvariantCulture);
        arguments.Add($"--{name}={text}");
    }

    private void AddNice(ProcessLaunch launch, List<string> arguments, int niceness)
    {
        // nice(1) expects a difference, but the limit is absolute.
        var current = ProcStat.TryRead(Environment.ProcessId, out var self) ? self.Nice : 0;
        if (niceness == current)
        {
            return;
        }

        if (niceness < current && Posix.GetEffectiveUserId() != 0)
        {
            var requestedNiceness = niceness.ToString(CultureInfo.InvariantCulture);
            throw ProgramFile.CreateLaunchException(
                launch, $"niceness {requestedNiceness} is below that of this process; only root can lower it. Ask for a higher number.");
        }

        var program = nice ?? throw ProgramFile.CreateLaunchException(launch, "a priority needs the program nice. Install coreutils, or ask for none.");
        arguments.AddRange([program, "-n", (niceness - current).ToString(CultureInfo.InvariantCulture)]);
    }

    /// <summary>busybox has programs of these names that lack the options.</summary>
    internal static string? FindUnlessBusyBox(string name) => SearchPath.Find(name) is { } path
        && !(File.ResolveLinkTarget(path, returnFinalTarget: true)?.Name.Contains("busybox", StringComparison.Ordinal) ?? false)
            ? path
            : null;

    /// <summary>RLIMIT_* of Linux (asm-generic/resource.h).</summary>
    private static class ResourceNumber
    {
        internal const int Core = 4;
        internal const int OpenFiles = 7;
        internal const int AddressSpace = 9;
    }
}
