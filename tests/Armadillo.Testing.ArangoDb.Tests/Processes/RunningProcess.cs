using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.ArangoDb.Tests.Processes;

/// <summary>Reads the process table and sends signals, without the library.</summary>
internal static partial class RunningProcess
{
    public const int Interrupt = 2;
    public const int SigKill = 9;

    /// <summary>Whether this process is still running. Zombies and later processes with the same PID do not count.</summary>
    public static bool IsRunning(ProcessIdentity process) => Find(process.Pid) is { } found && found.StartTicks == process.StartTicks;

    /// <summary>Returns the running process with this PID, or null.</summary>
    public static ProcessIdentity? Find(int pid)
    {
        try
        {
            var stat = File.ReadAllText(string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/stat"));
            var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            return fields[0] is "Z" or "X" ? null : new ProcessIdentity(pid, long.Parse(fields[19], CultureInfo.InvariantCulture));
        }
        catch (IOException)
        {
            return null;
        }
    }

    public static void Signal(ProcessIdentity process, int signal)
    {
        Assert.True(IsRunning(process), $"{process} does not run");
        Assert.Equal(0, Send(process.Pid, signal));
    }

    /// <summary>Whether the port is free.</summary>
    public static bool IsPortFree(int port)
    {
        using var listener = new TcpListener(IPAddress.Any, port);
        try
        {
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }

    [LibraryImport("libc", EntryPoint = "kill")]
    private static partial int Send(int pid, int signal);
}
