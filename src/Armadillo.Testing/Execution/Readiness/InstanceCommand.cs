using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Readiness;

/// <summary>A command that examines an instance, run on this machine or in the instance's container.</summary>
internal sealed class InstanceCommand(string program, IReadOnlyList<string> arguments, IInstanceInfo target, bool useContainer)
{
    /// <summary>The spec contains a placeholder, because it is written before the port is known.</summary>
    private readonly IReadOnlyList<string> _arguments = FillPort(arguments, useContainer ? target.ContainerPort : target.Endpoint?.Port);

    /// <summary>Runs it to completion. A cancelled one is killed.</summary>
    internal async Task<CommandResult> RunAsync(CancellationToken cancellationToken) =>
        await ((useContainer ? target.RunInContainerAsync([program, .. _arguments], sharedDirectory: null, cancellationToken) : null) ?? RunLocallyAsync(cancellationToken)).ConfigureAwait(false);

    public override string ToString() => string.Join(' ', _arguments.Prepend(program));

    private static List<string> FillPort(IReadOnlyList<string> arguments, int? port)
    {
        var values = new Dictionary<string, string> { ["port"] = port?.ToString(CultureInfo.InvariantCulture) ?? "" };
        return [.. arguments.Select(argument => PlaceholderText.Fill(argument, values))];
    }

    private async Task<CommandResult> RunLocallyAsync(CancellationToken cancellationToken)
    {
        using var process = Start();
        try
        {
            var output = ReadToEndAsync(process.StandardOutput, cancellationToken);
            var error = ReadToEndAsync(process.StandardError, cancellationToken);
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
            return new CommandResult(process.ExitCode, await output.ConfigureAwait(false) + await error.ConfigureAwait(false));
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
    private static Task<string> ReadToEndAsync(StreamReader reader, CancellationToken cancellationToken) => HostPlatform.IsWindows
        ? Task.Factory.StartNew(reader.ReadToEnd, cancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default)
            .WaitAsync(cancellationToken)
        : reader.ReadToEndAsync(cancellationToken);

    private ProcessStartInfo CreateWindowsStartInfo()
    {
        var command = WindowsCommandLine.Create(ProgramLocator.Find(program) ?? program, _arguments);
        var startInfo = new ProcessStartInfo(command.Executable, command.Arguments) { CreateNoWindow = true };
        foreach (var (name, value) in command.Variables)
        {
            startInfo.Environment[name] = value;
        }

        return startInfo;
    }

    private Process Start()
    {
        var startInfo = HostPlatform.IsWindows ? CreateWindowsStartInfo() : new ProcessStartInfo(program, _arguments);
        startInfo.RedirectStandardInput = startInfo.RedirectStandardOutput = startInfo.RedirectStandardError = true;
        var process = Process.Start(startInfo)!;
        process.StandardInput.Close();
        return process;
    }
}
