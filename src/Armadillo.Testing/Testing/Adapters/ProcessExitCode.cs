using System.ComponentModel;
using System.Reflection;

namespace Armadillo.Testing.Adapters;

/// <summary>Fails a run for an error that belongs to no test. Microsoft.Testing.Platform derives its exit code only from tests.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ProcessExitCode
{
    /// <summary>The exit code with which that platform reports a failed test.</summary>
    private const int TestsFailed = 2;

    /// <summary>Makes an executable of Microsoft.Testing.Platform exit with an error. It does nothing in another process.</summary>
    public static void FailOnTestingPlatform()
    {
        if (Assembly.GetEntryAssembly()?.GetReferencedAssemblies().Any(name => name.Name == "Microsoft.Testing.Platform") == true)
        {
            // The result of Main would replace a code that is set now.
            AppDomain.CurrentDomain.ProcessExit += Fail;
        }
    }

    private static void Fail(object? sender, EventArgs e)
    {
        if (Environment.ExitCode == 0)
        {
            Environment.ExitCode = TestsFailed;
        }
    }
}
