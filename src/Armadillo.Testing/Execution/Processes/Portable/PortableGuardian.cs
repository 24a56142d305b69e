using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;

namespace Armadillo.Testing.Processes;

/// <summary>
/// Kills the processes of a dead test host on systems without the guardian: a shell that waits for the end of its input. It compares start times, so that no later
/// process with the same pid is killed.
/// </summary>
internal sealed class PortableGuardian : IDisposable
{
    private const string Script = """
        trap '' HUP INT TERM
        exec >/dev/null 2>&1
        get_start() { ps -o lstart= -p "$1"; }
        kill_tree() { for child in $(pgrep -P "$1"); do kill_tree "$child"; done; kill -9 "$1"; }
        while read -r word pid; do
          case $word in
            add) all="$all $pid"; eval "start_$pid=\$(get_start $pid)" ;;
            remove) eval "start_$pid=gone" ;;
          esac
        done
        for pid in $all; do
          eval "start=\$start_$pid"
          [ "$(get_start "$pid")" = "$start" ] && kill_tree "$pid"
        done
        """;

    private readonly Process _shell;
    private readonly StreamWriter _input;

    private PortableGuardian(Process shell) => (_shell, _input) = (shell, shell.StandardInput);

    /// <summary>Starts it.</summary>
    /// <returns>Null when there is no shell.</returns>
    public static PortableGuardian? TryStart()
    {
        // It must not hold the output of the tests open.
        var startInfo = new ProcessStartInfo("/bin/sh", ["-c", Script])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = "/",
        };
        try
        {
            return new PortableGuardian(Process.Start(startInfo)!);
        }
        catch (Win32Exception)
        {
            return null;
        }
    }

    public void Add(int pid) => Tell("add", pid);

    /// <summary>Forgets a process that has ended.</summary>
    public void Remove(int pid) => Tell("remove", pid);

    /// <summary>Kills what is left, and ends the shell.</summary>
    public void Dispose()
    {
        lock (_shell)
        {
            _input.Dispose();
        }

        _shell.Dispose();
    }

    private void Tell(string word, int pid)
    {
        try
        {
            lock (_shell)
            {
                _input.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{word} {pid}"));
                _input.Flush();
            }
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            // Somebody has killed it, or the launcher has ended.
        }
    }
}
