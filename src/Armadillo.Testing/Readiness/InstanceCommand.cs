using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Kits;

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
            var output = process.StandardOutput.ReadToEndAsync(cancellationToken);
            var error = process.StandardError.ReadToEndAsync(cancellationToken);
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

    private Process Start()
    {
        var startInfo = new ProcessStartInfo(program, _arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var process = Process.Start(startInfo)!;
        process.StandardInput.Close();
        return process;
    }
}
