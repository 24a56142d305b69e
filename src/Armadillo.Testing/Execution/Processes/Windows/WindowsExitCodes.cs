namespace Armadillo.Testing.Processes;

/// <summary>Exit codes with a meaning on Windows. Other systems have none above 255.</summary>
internal static class WindowsExitCodes
{
    /// <summary>What this library ends a process with, as <see cref="System.Diagnostics.Process.Kill()"/> does.</summary>
    internal const int Killed = -1;

    private const uint ControlC = 0xC000013A;

    /// <summary>Whether it is an NTSTATUS or HRESULT, which are known by their hexadecimal form.</summary>
    internal static bool IsStatus(int code) => code < short.MinValue;

    /// <summary>
    /// Whether Ctrl+C makes a process exit like this: without a handler, or as Java does. cmd.exe abandons a batch file, and then has an
    /// exit code of its own or that of a command that was cut short.
    /// </summary>
    internal static bool IsResultOfInterrupt(int code, bool isBatchFile) =>
        unchecked((uint)code) is ControlC or 130 || (isBatchFile && code is 1 or 255);

    internal static string? Explain(int code) => unchecked((uint)code) switch
    {
        9009 => "a command was not found, or it is only a shortcut to the Microsoft Store",
        0x80000003 => "a breakpoint without a debugger, for example of a failed assertion",
        0x80008096 => "the version of .NET that it needs is not installed",
        0x80131506 => "internal error of the .NET runtime",
        0x80131623 => "ended by Environment.FailFast",
        0xC0000005 => "access violation: invalid memory access",
        0xC0000017 => "out of memory",
        0xC000001D => "illegal instruction: built for another processor, or a compiler's trap",
        0xC000007B => "the executable or one of its DLLs is damaged or built for another processor",
        0xC0000094 => "division by zero",
        0xC00000FD => "stack overflow",
        0xC0000135 => "a DLL that it needs was not found",
        0xC0000139 => "a DLL lacks a function that it needs",
        ControlC => "ended by Ctrl+C, or its console was closed",
        0xC0000142 => "a DLL could not be initialized",
        0xC0000374 => "heap corruption",
        0xC0000409 => "aborted: a failed assertion, std::terminate or a buffer overrun",
        0xE0434352 => "unhandled .NET exception",
        0xE06D7363 => "unhandled C++ exception",
        _ => null,
    };
}
