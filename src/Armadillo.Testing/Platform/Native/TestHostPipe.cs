using System.IO.Pipes;
using System.Text;

namespace Armadillo.Testing.Native;

/// <summary>Sends a line to Armadillo.Testing.TestAdapter in the test host of VSTest. xUnit v3 runs tests in its child.</summary>
internal static class TestHostPipe
{
    /// <summary>The environment variable in which that adapter names its pipe.</summary>
    public const string NameVariable = "VSTEST_ARMADILLO_CONSOLE_PIPE";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

    private static bool _hasFailed;

    /// <returns>False when this process does not run tests for VSTest, or the adapter is missing.</returns>
    public static bool TryWrite(string line)
    {
        // The programs that a test starts inherit the variable, but have their own output.
        if (_hasFailed
            || Environment.GetEnvironmentVariable(NameVariable) is not { } name
            || !Environment.GetCommandLineArgs().Any(argument => argument is "--parentprocessid" or "@@"))
        {
            return false;
        }

        try
        {
            using var pipe = new NamedPipeClientStream(".", name, PipeDirection.InOut, PipeOptions.CurrentUserOnly);
            pipe.Connect(ConnectTimeout);
            using var writer = new BinaryWriter(pipe, Encoding.UTF8, leaveOpen: true);
            writer.Write(line);

            // The response ensures that the last line of a run reaches the runner before the run is complete.
            return pipe.ReadByte() >= 0;
        }
        catch (Exception)
        {
            // Each system has its own exceptions for this, and none of them may fail the caller.
            _hasFailed = true;
            return false;
        }
    }
}
