using System.Runtime.Versioning;

namespace Armadillo.Testing.Native;

/// <summary>
/// Writes to the output of the test runner. <c>dotnet test</c>, xUnit v3 and the Microsoft testing platform read the standard output of
/// the test program, and drop its lines.
/// </summary>
[SupportedOSPlatform("linux")]
internal static class RunnerOutput
{
    private const int StandardOutput = 1;
    private const int StandardError = 2;

    /// <summary>Returns the ID of the runner's process; null without one.</summary>
    public static int? FindRunner()
    {
        if (!Environment.GetCommandLineArgs().Any(argument => argument is "--parentprocessid" or "@@" or "--dotnet-test-pipe")
            || !ProcStat.TryRead(Environment.ProcessId, out var self))
        {
            return null;
        }

        // `dotnet test` starts the program of xUnit v3 by a test host, whose output is dropped, too.
        var isParentTestHost = ProcFile.Contains(self.ParentPid, "cmdline"u8, "\0--parentprocessid\0"u8);
        return isParentTestHost && ProcStat.TryRead(self.ParentPid, out var testHost) ? testHost.ParentPid : self.ParentPid;
    }

    /// <returns>False when the runner's output cannot be opened.</returns>
    public static bool TryWrite(int runner, byte[] bytes)
    {
        using var output = TryOpen(runner, StandardOutput);
        if (output is { CanSeek: true } && TryWriteAtPositionOf(runner, bytes))
        {
            return true;
        }

        // A file is the last choice: the runner's next line overwrites a part of ours.
        using var error = TryOpen(runner, StandardError);
        var stream = new[] { output, error }.OfType<FileStream>().MinBy(candidate => candidate.CanSeek);
        stream?.Write(bytes);
        return stream is not null;
    }

    /// <summary>Moves the runner's own position in its file, which a <see cref="FileStream"/> would not do.</summary>
    private static unsafe bool TryWriteAtPositionOf(int runner, byte[] bytes)
    {
        var descriptor = ProcessHandle.Duplicate(runner, StandardOutput);
        if (descriptor < 0)
        {
            return false;
        }

        fixed (byte* start = bytes)
        {
            var count = LibC.Write(descriptor, start, bytes.Length);
            _ = LibC.Close(descriptor);
            return count == bytes.Length;
        }
    }

    private static FileStream? TryOpen(int runner, int descriptor) =>
        FileErrors.ReadOr(null, () => new FileStream($"/proc/{runner}/fd/{descriptor}", FileMode.Append, FileAccess.Write));
}
