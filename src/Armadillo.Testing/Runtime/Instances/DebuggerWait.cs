using System.Globalization;
using System.Text;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Stacks;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Instances;

/// <summary>
/// Waits until the user has attached a debugger. The user continues by deleting a file: <c>dotnet test</c> has no standard input, and any
/// shell, IDE or debugger can delete a file.
/// </summary>
internal static class DebuggerWait
{
    /// <summary>Waits in a shell and then replaces it with the server, which keeps the pid.</summary>
    private const string Script = """while [ -e "$0" ]; do sleep 0.1; done; exec "$@" """;

    /// <summary>The file that the user deletes to continue.</summary>
    internal static string GetHoldFilePath(string directory) => Path.Combine(directory, "waits-for-debugger");

    /// <summary>Returns the same launch, with a server that does not start before the user continues.</summary>
    internal static ProcessLaunch Hold(ProcessLaunch launch, string directory)
    {
        var file = CreateFile(directory);
        return launch with { FileName = "/bin/sh", Arguments = ["-c", Script, file, launch.FileName, .. launch.Arguments] };
    }

    /// <summary>Says how to attach to a server that is held.</summary>
    internal static void WriteAttachInstructions(string topology, InstancePlan plan, int pid, SecretMask secrets)
    {
        var removeCommand = $"rm {ShellText.Quote(GetHoldFilePath(plan.Allocation.Directories.Root))}";
        ConsoleLine.WriteAlways(string.Create(CultureInfo.InvariantCulture, $"""
            [{topology}] {plan.Spec.Name} (pid {pid}) waits before its first instruction: {secrets.Apply(plan.CommandLine)}
              debug it:  gdb -p {pid} -ex 'catch exec' -ex {ShellText.Quote($"shell {removeCommand}")} -ex continue
              continue:  {removeCommand}
            """));
    }

    /// <summary>Says how to attach to the running servers, and waits until the user continues.</summary>
    internal static async Task WaitAsync(
        string topology, string directory, IReadOnlyList<Instance> instances, EventLog events, TimeProvider time, CancellationToken cancellationToken)
    {
        var file = CreateFile(directory);
        var text = new StringBuilder().Append(CultureInfo.InvariantCulture, $"[{topology}] is ready and waits for a debugger.");
        foreach (var instance in instances.Where(instance => instance.ProcessId is not null))
        {
            var commandLine = instance.Parts.Host.Secrets.Apply(instance.Plan.CommandLine);
            text.AppendLine().AppendLine(CultureInfo.InvariantCulture, $"  {instance.Name} (pid {instance.ProcessId}): {commandLine}");
            text.Append(CultureInfo.InvariantCulture, $"  debug it:  {DescribeAttach(instance.ProcessId!.Value)}");
        }

        ConsoleLine.WriteAlways(
            text.AppendLine().Append(CultureInfo.InvariantCulture, $"  continue:  rm {ShellText.Quote(file)}").ToString());
        events.Append(new Note($"waits for a debugger until {file} is deleted"));
        var schedule = default(PollSchedule);
        while (File.Exists(file))
        {
            await Task.Delay(schedule.Next(), time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>gdb shows the runtime of a .NET program, not its code.</summary>
    private static string DescribeAttach(int pid) => ManagedStackReader.IsManaged(core: null, pid)
        ? string.Create(CultureInfo.InvariantCulture, $"a .NET program; attach your IDE to process {pid} (Rider: Run, Attach to Process; Visual Studio Code: Debug, Attach to a .NET process)")
        : string.Create(CultureInfo.InvariantCulture, $"gdb -p {pid}");

    private static string CreateFile(string directory)
    {
        var path = GetHoldFilePath(directory);
        File.WriteAllText(path, "Delete this file to continue.\n");
        return path;
    }
}
