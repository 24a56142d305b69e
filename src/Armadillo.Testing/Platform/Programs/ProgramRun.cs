using System.Diagnostics;

namespace Armadillo.Testing.Processes;

/// <summary>Runs a helper program to its end. The kits that need it compile this file too.</summary>
internal static class ProgramRun
{
    /// <summary>Runs a program. If that is cancelled or fails, the program and its descendants are killed.</summary>
    /// <param name="startInfo">The program. Its three streams are redirected.</param>
    /// <param name="cancellationToken">Cancels the run.</param>
    /// <param name="input">Its standard input.</param>
    /// <param name="onLine">Gets the lines of its output and its errors as they come, one at a time. The result then has neither.</param>
    public static async Task<ProgramResult> RunAsync(
        ProcessStartInfo startInfo, CancellationToken cancellationToken, string input = "", Action<string>? onLine = null)
    {
        startInfo.RedirectStandardInput = true;
        startInfo.RedirectStandardOutput = true;
        startInfo.RedirectStandardError = true;
        startInfo.CreateNoWindow = true;
        using var process = Process.Start(startInfo)!;
        try
        {
            // The reading begins first, because a program may fill its output before it has taken all input.
            var reading = onLine is null ? process.ReadAllTextAsync(cancellationToken) : ReportLinesAsync(onLine);
            await process.StandardInput.WriteAsync(input.AsMemory(), cancellationToken).ConfigureAwait(false);
            process.StandardInput.Close();
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
            var (output, errors) = await reading.ConfigureAwait(false);
            return new ProgramResult(process.ExitCode, output, errors);
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }

        async Task<(string, string)> ReportLinesAsync(Action<string> report)
        {
            await foreach (var line in process.ReadAllLinesAsync(cancellationToken).ConfigureAwait(false))
            {
                report(line.Content);
            }

            return ("", "");
        }
    }
}

/// <summary>The exit code, standard output and standard error of a program.</summary>
internal sealed record ProgramResult(int ExitCode, string Output, string Errors);
