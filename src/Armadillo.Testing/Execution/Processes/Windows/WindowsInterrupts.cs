using System.Collections;
using System.ComponentModel;
using System.Globalization;
using System.Runtime.Versioning;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes.Guarding;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Processes;

/// <summary>
/// Sends Ctrl+C to servers. Only a process that is attached to a server's console can do that, and the test host would have to leave its
/// own, so the guardian's assembly runs for a moment. Ctrl+Break would not do: Java prints its threads, and Node.js skips its handlers.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed class WindowsInterrupts : IDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    /// <summary>Profilers and startup hooks of the test run would slow the guardian down or break it.</summary>
    private static readonly string[] _withheldVariables = ["DOTNET_STARTUP_HOOKS", "CORECLR_ENABLE_PROFILING", "DOTNET_ENABLE_PROFILING"];

    private readonly Lazy<GuardianFiles> _files = new(GuardianFiles.UnpackPortable);

    /// <exception cref="PlatformNotSupportedException">It could not be sent, for example because the process has no console.</exception>
    public async Task SendAsync(int pid, CancellationToken cancellationToken)
    {
        try
        {
            using var job = WindowsJob.Create();
            using var sender = WindowsProcessStart.Start(CreateLaunch(pid), job, hasConsole: false);

            // The system's clock, because that of a test may stand still.
            var error = await sender.WaitForExitAsync(cancellationToken).WaitAsync(_timeout, DebuggerClock.Shared, cancellationToken)
                .ConfigureAwait(false);
            if (error != 0)
            {
                throw new Win32Exception(error);
            }
        }
        catch (Exception e) when (e is Win32Exception or IOException or UnauthorizedAccessException or TimeoutException)
        {
            throw new PlatformNotSupportedException($"Ctrl+C could not be sent to its console: {e.Message}", e);
        }
    }

    public void Dispose()
    {
        if (_files.IsValueCreated)
        {
            FileErrors.Ignore(_files.Value.Release);
        }
    }

    private ProcessLaunch CreateLaunch(int pid) => new()
    {
        Name = "guardian",
        FileName = DotnetMuxer.Find()?.Path ?? throw new FileNotFoundException("dotnet.exe is neither in DOTNET_ROOT nor on PATH."),
        Arguments = [_files.Value.AssemblyPath, pid.ToString(CultureInfo.InvariantCulture)],
        WorkingDirectory = Environment.SystemDirectory,
        Environment = Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Where(variable => !_withheldVariables.Contains((string)variable.Key, StringComparer.OrdinalIgnoreCase))
            .ToDictionary(variable => (string)variable.Key, variable => (string?)variable.Value ?? ""),
        StandardOutputPath = WindowsProcessStart.NullDevice,
        StandardErrorPath = WindowsProcessStart.NullDevice,
    };
}
