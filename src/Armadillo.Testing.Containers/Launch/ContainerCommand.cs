using Armadillo.Testing.Containers.Engines;
using Armadillo.Testing.Native;
using Docker.DotNet.Models;

namespace Armadillo.Testing.Containers.Launch;

/// <summary>Runs a command in a running container.</summary>
internal static class ContainerCommand
{
    internal static async Task<CommandResult> RunAsync(EngineConnection connection, string containerId, IReadOnlyList<string> command, string? workingDirectory, CancellationToken cancellationToken)
    {
        if (command is [""])
        {
            command = GetHealthCheck((await connection.Client.Containers.InspectContainerAsync(containerId, cancellationToken).ConfigureAwait(false)).Config?.Healthcheck?.Test);
            if (command is [])
            {
                return CommandResult.NoHealthCheck;
            }
        }

        var parameters = new ContainerExecCreateParameters { Cmd = [.. command], WorkingDir = workingDirectory! };
        return await RunAsync(connection, containerId, parameters, cancellationToken).ConfigureAwait(false);
    }

    internal static async Task<CommandResult> RunAsync(
        EngineConnection connection, string containerId, ContainerExecCreateParameters parameters, CancellationToken cancellationToken)
    {
        var execOperations = connection.Client.Exec;
        (parameters.AttachStdout, parameters.AttachStderr) = (true, true);
        var execId = (await execOperations.CreateContainerExecAsync(containerId, parameters, cancellationToken).ConfigureAwait(false)).ID;
        using var stream = await execOperations.StartContainerExecAsync(execId, new ContainerExecStartParameters(), cancellationToken).ConfigureAwait(false);
        try
        {
            var (output, error) = await stream.ReadOutputToEndAsync(cancellationToken).ConfigureAwait(false);
            var execState = await execOperations.InspectContainerExecAsync(execId, cancellationToken).ConfigureAwait(false);
            return new CommandResult((int)(execState.ExitCode ?? 0), output + error);
        }
        catch (OperationCanceledException) when (connection.IsOnThisMachine)
        {
            // The engine cannot cancel a command, and a check that hangs would leave one more process behind each time.
            var hangingExec = await execOperations.InspectContainerExecAsync(execId, CancellationToken.None).ConfigureAwait(false);
            if (HostPlatform.IsLinux && hangingExec.Running && ProcStat.TryRead((int)hangingExec.Pid, out var stat))
            {
                _ = ProcessHandle.Signal(stat.Pid, stat.StartTicks, LibC.SigKill);
            }

            throw;
        }
    }

    private static string[] GetHealthCheck(IList<string>? test) => test?.ToArray() switch
    {
        ["CMD", .. var command] => command,
        ["CMD-SHELL", var line] => ["/bin/sh", "-c", line],
        _ => [],
    };
}
