using System.Globalization;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Stacks;

/// <summary>A program that prints stacks.</summary>
/// <param name="Name">Name on PATH.</param>
/// <param name="Arguments">Its arguments for a program (may be missing), a core file or a pid.</param>
/// <param name="Parse">Reads its output; the flag says whether that comes from a core file.</param>
internal sealed record StackTool(string Name, Func<string?, string?, int, IEnumerable<string>> Arguments, Func<string, bool, List<ThreadBacktrace>> Parse)
{
    private const string MaxFrames = "64";

    /// <summary>The best first.</summary>
    internal static IReadOnlyList<StackTool> All { get; } =
    [
        new("gdb", GdbArguments, GdbOutput.Parse),
        new("eu-stack", EuStackArguments, EuStackOutput.Parse),
        new("lldb", LldbArguments, LldbOutput.Parse),
    ];

    /// <summary>Keeps gdb from prompting, paging, running scripts from the program's directory and using the network.</summary>
    internal static IReadOnlyList<string> GdbOptions { get; } =
    [
        "-nx", "-batch",
        .. new[]
        {
            "debuginfod enabled off", "auto-load off", "pagination off", "confirm off", "width 0", "style enabled off",
            "print elements 1", "print frame-arguments scalars", "print entry-values no",
        }.SelectMany(setting => new[] { "-iex", $"set {setting}" }),
    ];

    /// <summary>The selected thread comes first, so that its stack is available even if reading thousands of threads times out.</summary>
    internal static IReadOnlyList<string> GdbBacktraceCommands { get; } = [$"bt {MaxFrames}", $"thread apply all -ascending bt {MaxFrames}"];

    /// <summary>
    /// Returns the options that attach gdb to a process. gdb reads the files of a process in another mount namespace by entering that,
    /// which only root may do. A container needs it; a server with a disk of its own has the same files as this process.
    /// </summary>
    internal static string[] GetGdbAttachOptions(int pid)
    {
        var pidText = pid.ToString(CultureInfo.InvariantCulture);
        return HasSameFile("root") && HasSameFile("exe") ? ["-iex", "set sysroot /", "-p", pidText] : ["-p", pidText];

        bool HasSameFile(string name) => HostPlatform.IsLinux && $"/proc/{pidText}/{name}" is var link
            && FileIdentity.Of(link) is { } file && FileErrors.ReadOr(null, () => new FileInfo(link).LinkTarget) is { } path
            && FileIdentity.Of(path) == file;
    }

    private static IEnumerable<string> GdbArguments(string? program, string? core, int pid) =>
    [
        .. GdbOptions, .. GdbBacktraceCommands.SelectMany(command => new[] { "-ex", command }),
        .. core is null ? GetGdbAttachOptions(pid) : program is null ? ["-c", core] : [program, core],
    ];

    private static IEnumerable<string> EuStackArguments(string? program, string? core, int pid) =>
        ["-v", "-n", MaxFrames, .. core is null ? ["-p", pid.ToString(CultureInfo.InvariantCulture)] : program is null ? new[] { "--core", core } : ["--core", core, "--executable", program]];

    private static IEnumerable<string> LldbArguments(string? program, string? core, int pid) =>
        ["--batch", "--no-lldbinit", .. core is null ? ["-p", pid.ToString(CultureInfo.InvariantCulture)] : program is null ? new[] { "-c", core } : ["-c", core, program], "-o", $"thread backtrace all -c {MaxFrames}"];
}
