using System.Runtime.InteropServices;
using System.Text;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes.Guarding;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Guardian;

/// <summary>Keeps the servers of a host that has asked for it and is gone, until another host takes them over, one of them exits or the time is up.</summary>
internal sealed unsafe class NextHost(HostChannel channel, ServerTable servers)
{
    private const int BusyError = 16;
    private const int UnixFamily = 1;
    private const int StreamType = 1;
    private const int CloseOnExec = 0x80000;
    private const int PollIntervalMilliseconds = 500;
    private const int GreetingTimeoutMilliseconds = 5000;

    private int _listener = -1;
    private long _deadline;
    private int _serverCount;
    private string _directory = "";
    private string _path = "";
    private WorkspaceLock? _directoryLock;

    /// <summary>Whether the last host has asked to keep its servers for another one.</summary>
    internal bool IsExpected => _listener >= 0;

    /// <summary>Whether a server has exited. Nobody may have been told.</summary>
    private bool HasLostServer => servers.Count < _serverCount;

    /// <summary>Begins to listen for the next host.</summary>
    /// <returns>0 or the error number.</returns>
    internal int Listen(Frame frame)
    {
        _deadline = Environment.TickCount64 + frame.ReadInt32();
        _directory = Encoding.UTF8.GetString(frame.ReadBytes());
        _path = Encoding.UTF8.GetString(frame.ReadBytes());

        // struct sockaddr_un: the family, then the path with a zero byte at its end.
        byte[] address = [UnixFamily, 0, .. Encoding.UTF8.GetBytes(_path + ".sock"), 0];
        var listener = LibC.CreateSocket(UnixFamily, StreamType | CloseOnExec, 0);
        fixed (byte* pointer = address)
        {
            if (listener < 0 || LibC.Bind(listener, pointer, (uint)address.Length) != 0 || LibC.Listen(listener, 1) != 0)
            {
                return Marshal.GetLastPInvokeError();
            }
        }

        try
        {
            _directoryLock = WorkspaceLock.TakeOver(_directory);
        }
        catch (IOException)
        {
            DeleteFiles();
            return BusyError;
        }

        _serverCount = servers.Count;
        _listener = listener;
        return 0;
    }

    /// <summary>Waits for the next host, if the last one has asked for that.</summary>
    /// <returns>The host that has taken over; null when everything must end.</returns>
    internal HostWatch? Wait()
    {
        if (!IsExpected)
        {
            return null;
        }

        while (Environment.TickCount64 < _deadline && !HasLostServer)
        {
            if (HasInput(_listener, PollIntervalMilliseconds) && LibC.Accept(_listener, null, null, CloseOnExec) is var connection and >= 0)
            {
                return Greet(connection);
            }
        }

        return null;
    }

    /// <summary>Deletes what nobody has taken over. The servers must have ended.</summary>
    internal void CleanUp()
    {
        if (_directoryLock is null)
        {
            return;
        }

        try
        {
            DeleteFiles();
            WritableDirectory.DeleteWorkspace(_directory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Another user may own some of it. The next run tries again.
        }
    }

    /// <summary>Makes a connection the channel to the host, and lets the host have the directory.</summary>
    private HostWatch? Greet(int connection)
    {
        _ = LibC.Duplicate(connection, 0);
        _ = LibC.Duplicate(connection, 1);
        _ = LibC.Close(connection);
        Frame? greeting = null;
        while (HasInput(0, GreetingTimeoutMilliseconds) && channel.Receive() && !channel.TryTake(out greeting))
        {
        }

        // Somebody who only connects wants the servers to end. From here on the host is told of each exit; it must not miss an earlier one.
        if (greeting is not { Kind: FrameKind.TakeOver } || HasLostServer)
        {
            return null;
        }

        _ = LibC.Close(_listener);
        _listener = -1;
        DeleteFiles();
        _directoryLock!.HandOver();
        _directoryLock = null;
        channel.SendReady();
        return new HostWatch(greeting.ReadInt32(), greeting.ReadInt64());
    }

    private void DeleteFiles()
    {
        File.Delete(_path + ".sock");
        File.Delete(_path + ".json");
    }

    private static bool HasInput(int descriptor, int timeoutMilliseconds)
    {
        var input = new LibC.PollDescriptor { Descriptor = descriptor, Events = LibC.PollIn };
        return LibC.Poll(&input, 1, timeoutMilliseconds) > 0;
    }
}
