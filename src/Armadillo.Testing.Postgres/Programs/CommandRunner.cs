using System.Diagnostics;
using Armadillo.Testing.Processes;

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
        var startInfo = new ProcessStartInfo(program, arguments) { WorkingDirectory = workingDirectory };
        foreach (var name in ShellVariables.Names)
        {
            startInfo.Environment.Remove(name);
        }

        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            startInfo.Environment[name] = value;
        }

        var result = await ProgramRun.RunAsync(startInfo, cancellationToken).ConfigureAwait(false);
        return (result.ExitCode, (result.Output + result.Errors).Trim());
    }
}
