using System.Text;

namespace Armadillo.Testing.Native;

/// <summary>Writes a line to the console of the test run, not to the captured output of a test.</summary>
internal static class ConsoleLine
{
    /// <summary>Set to false by the build property ArmadilloShowOutput.</summary>
    private const string ShowOutputSwitch = "Armadillo.Testing.ShowOutput";

    private static readonly Lock WriteLock = new();

    /// <summary>Writes a line that the project may have chosen to hide.</summary>
    public static void Write(string line)
    {
        if (!AppContext.TryGetSwitch(ShowOutputSwitch, out var isShown) || isShown)
        {
            WriteAlways(line);
        }
    }

    /// <summary>Writes a line that somebody has asked for or must act on, such as a prompt.</summary>
    public static void WriteAlways(string line)
    {
        // In one piece: several instances may write at the same time.
        var bytes = Encoding.UTF8.GetBytes(line + Environment.NewLine);
        lock (WriteLock)
        {
            try
            {
                using var console = OpenConsole();
                console.Write(bytes);
            }
            catch (IOException)
            {
                // The reader of the console has exited.
            }
        }
    }

    private static Stream OpenConsole()
    {
        // Runners read the standard output of the test program and drop such lines: `dotnet test`, xUnit v3 and the Microsoft testing platform.
        // The runner's own output is shown, so the line goes there.
        if (HostPlatform.IsLinux && Environment.GetCommandLineArgs().Any(argument => argument is "--parentprocessid" or "@@" or "--dotnet-test-pipe")
            && ProcStat.TryRead(Environment.ProcessId, out var self))
        {
            // `dotnet test` starts the program of xUnit v3 by a test host, whose output is dropped, too.
            var isParentTestHost = ProcFile.Contains(self.ParentPid, "cmdline"u8, "\0--parentprocessid\0"u8);
            var runner = isParentTestHost && ProcStat.TryRead(self.ParentPid, out var testHost) ? testHost.ParentPid : self.ParentPid;

            // A file is the last choice: the runner's next line overwrites a part of ours.
            var streams = Enumerable.Range(1, 2).Select(descriptor => TryOpen($"/proc/{runner}/fd/{descriptor}")).OfType<FileStream>().ToList();
            if (streams.OrderBy(stream => stream.CanSeek).FirstOrDefault() is { } console)
            {
                streams.Where(stream => stream != console).ToList().ForEach(stream => stream.Dispose());
                return console;
            }
        }

        return Console.OpenStandardOutput();
    }

    private static FileStream? TryOpen(string path) =>
        FileErrors.ReadOr(null, () => new FileStream(path, FileMode.Append, FileAccess.Write));
}
