using System.Text;

namespace Armadillo.Testing.Native;

/// <summary>Writes a line to the console of the test run, not to the captured output of a test.</summary>
internal static class ConsoleLine
{
    /// <summary>Set to false by the build property ArmadilloShowOutput.</summary>
    private const string ShowOutputSwitch = "Armadillo.Testing.ShowOutput";

    private static readonly Lock WriteLock = new();

    /// <summary>Whether the pipe of a runner has taken a line.</summary>
    public static bool HasUsedPipe { get; private set; }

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
                if (HostPlatform.IsLinux && RunnerOutput.FindRunner() is { } runner && RunnerOutput.TryWrite(runner, bytes))
                {
                    return;
                }

                if (!HostPlatform.IsLinux && TestHostPipe.TryWrite(line))
                {
                    HasUsedPipe = true;
                    return;
                }

                using var console = Console.OpenStandardOutput();
                console.Write(bytes);
            }
            catch (IOException)
            {
                // The reader of the console has exited.
            }
        }
    }
}
