using System.ComponentModel;
using System.Diagnostics;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Containers.Engines;

/// <summary>
/// Deletes the containers of a dead test host where there is no guardian or it cannot reach the engine: a shell that waits for the end of its input and
/// then uses the command of Docker or Podman.
/// </summary>
internal sealed class ShellGuardian(Process shell) : IDisposable
{
    private const string ReleaseWord = "release";

    /// <summary>
    /// Looks again for half a minute: a busy engine completes requests seconds after their sender has died. Arguments: the command, the
    /// label.
    /// Deletes by <see cref="HostLabels.Name"/>, so a resource that has only inherited our labels stays.
    /// </summary>
    private const string PosixScript = """
        trap '' HUP INT TERM
        exec >/dev/null 2>&1
        read -r word; [ "$word" = release ] && exit
        for pause in 0 1 1 2 4 8 16; do
          sleep $pause
          for id in $("$0" ps -aq --filter "label=$1"); do
            "$0" rm -f -v "$("$0" container inspect -f '{{index .Config.Labels `armadillo.name`}}' $id)"
          done
          for kind in network volume; do
            for id in $("$0" $kind ls -q --filter "label=$1"); do
              "$0" $kind rm "$("$0" $kind inspect -f '{{index .Labels `armadillo.name`}}' $id)"
            done
          done
        done
        """;

    private const string WindowsScript = """
        if ([Console]::In.ReadLine() -eq 'release') { exit }
        foreach ($pause in 0, 1, 1, 2, 4, 8, 16) {
          Start-Sleep -Seconds $pause
          & '{0}' ps -aq --filter 'label={1}' |
            ForEach-Object { & '{0}' container inspect -f '{{index .Config.Labels `armadillo.name`}}' $_ } |
            ForEach-Object { & '{0}' rm -f -v $_ | Out-Null }
          foreach ($kind in 'network', 'volume') {
            & '{0}' $kind ls -q --filter 'label={1}' |
              ForEach-Object { & '{0}' $kind inspect -f '{{index .Labels `armadillo.name`}}' $_ } |
              ForEach-Object { & '{0}' $kind rm $_ | Out-Null }
          }
        }
        """;

    /// <summary>Starts it.</summary>
    /// <returns><see langword="null"/> when neither command is on PATH; then the next run deletes what is left.</returns>
    internal static ShellGuardian? TryStart(EngineAddress engine, string label)
    {
        foreach (var command in new[] { "docker", "podman" })
        {
            if (SearchPath.Find(command) is not { } path)
            {
                continue;
            }

            var startInfo = HostPlatform.IsPosix
                ? new ProcessStartInfo("/bin/sh", ["-c", PosixScript, path, label])
                : new ProcessStartInfo("powershell.exe", ["-NoProfile", "-Command", WindowsScript.Replace("{0}", path.Replace("'", "''", StringComparison.Ordinal), StringComparison.Ordinal).Replace("{1}", label, StringComparison.Ordinal)]);
            HostPlatform.DetachFromConsoleInterrupt(startInfo);

            // It must not hold the output of the tests open.
            (startInfo.RedirectStandardInput, startInfo.RedirectStandardOutput, startInfo.RedirectStandardError, startInfo.WorkingDirectory) = (true, true, true, Path.GetTempPath());
            engine.AddTo(startInfo.Environment);
            try
            {
                return new ShellGuardian(Process.Start(startInfo)!);
            }
            catch (Win32Exception)
            {
                return null;
            }
        }

        return null;
    }

    /// <summary>Ends the shell without deleting anything, because nothing is left.</summary>
    internal void StopGuarding()
    {
        try
        {
            shell.StandardInput.WriteLine(ReleaseWord);
        }
        catch (IOException)
        {
            // It was killed.
        }
    }

    public void Dispose()
    {
        // If the release word was not sent before, the end of the input makes the shell delete everything.
        shell.StandardInput.Dispose();
        shell.Dispose();
    }
}
