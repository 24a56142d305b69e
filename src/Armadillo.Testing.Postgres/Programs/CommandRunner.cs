using System.Diagnostics;

namespace Armadillo.Testing.Postgres.Programs;

/// <summary>Runs programs to completion: <c>initdb</c>, <c>psql</c>, <c>chown</c>.</summary>
internal static class CommandRunner
{
    /// <summary>Runs a program that exits quickly.</summary>
    public static (int ExitCode, string Output) Run(string program, IReadOnlyList<string> arguments) =>
        Task.Run(() => RunAsync(program, arguments, CancellationToken.None)).GetAwaiter().GetResult();

    /// <summary>Runs a program and returns its output, errors last. When it is cancelled, the program is killed.</summary>
    public static async Task<(int ExitCode, string Output)> RunAsync(
        string program, IReadOnlyList<string> arguments, CancellationToken cancellationToken,
        IReadOnlyDictionary<string, string>? environment = null, string workingDirectory = "")
    {
        var startInfo = new ProcessStartInfo(program, arguments) { WorkingDirectory = workingDirectory, RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        startInfo.CreateNoWindow = true;
        foreach (var name in ShellVariables.Names)
        {
            startInfo.Environment.Remove(name);
        }

        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            startInfo.Environment[name] = value;
        }

        using var process = Process.Start(startInfo)!;
        try
        {
            var output = ReadToEndAsync(process.StandardOutput, cancellationToken);
            var error = ReadToEndAsync(process.StandardError, cancellationToken);
            process.StandardInput.Close();
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
            return (process.ExitCode, (await output.ConfigureAwait(false) + await error.ConfigureAwait(false)).Trim());
        }
        finally
        {
            if (!process.HasExited)
            {
                process.Kill(entireProcessTree: true);
            }
        }
    }

    /// <summary>The pipes of a process are synchronous on Windows: an asynchronous read would block a thread of the pool.</summary>
    private static Task<string> ReadToEndAsync(StreamReader reader, CancellationToken cancellationToken) => OperatingSystem.IsWindows()
        ? Task.Factory.StartNew(reader.ReadToEnd, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .WaitAsync(cancellationToken)
        : reader.ReadToEndAsync(cancellationToken);
}
