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
        var lineLock = new Lock();
        using var process = Process.Start(startInfo)!;
        try
        {
            var output = ReadAsync(process.StandardOutput);
            var errors = ReadAsync(process.StandardError);
            await process.StandardInput.WriteAsync(input.AsMemory(), cancellationToken).ConfigureAwait(false);
            process.StandardInput.Close();
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
            return new ProgramResult(process.ExitCode, await output.ConfigureAwait(false), await errors.ConfigureAwait(false));
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }

        async Task<string> ReadAsync(StreamReader reader)
        {
            while (onLine is not null && await reader.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line)
            {
                lock (lineLock)
                {
                    onLine(line);
                }
            }

            return await ReadToEndAsync(reader, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>On Windows, the pipes of a process are synchronous files: an asynchronous read would block a thread of the pool.</summary>
    private static Task<string> ReadToEndAsync(StreamReader reader, CancellationToken cancellationToken)
    {
        if (reader.BaseStream is not FileStream { IsAsync: false })
        {
            return reader.ReadToEndAsync(cancellationToken);
        }

        return Task.Factory.StartNew(reader.ReadToEnd, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .WaitAsync(cancellationToken);
    }
}

/// <summary>The exit code, standard output and standard error of a program.</summary>
internal sealed record ProgramResult(int ExitCode, string Output, string Errors);
