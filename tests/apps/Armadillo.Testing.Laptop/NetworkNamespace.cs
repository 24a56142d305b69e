using System.ComponentModel;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace Armadillo.Testing.Laptop;

/// <summary>Creates sockets in the network of another process.</summary>
internal static partial class NetworkNamespace
{
    private const int InterNetwork = 2;
    private const int Stream = 1;

    /// <summary>Returns a TCP socket. A thread of its own enters the namespace, and ends before anything else can run there.</summary>
    public static Socket CreateSocket(int processId)
    {
        using var file = File.OpenHandle($"/proc/{processId}/ns/net");
        var descriptor = -1;
        var error = 0;
        var thread = new Thread(() =>
        {
            descriptor = SetNamespace((int)file.DangerousGetHandle(), 0) == 0 ? OpenSocket(InterNetwork, Stream, 0) : -1;
            error = Marshal.GetLastPInvokeError();
        });
        thread.Start();
        thread.Join();
        return descriptor >= 0 ? new Socket(new SafeSocketHandle(descriptor, ownsHandle: true)) : throw new Win32Exception(error);
    }

    [LibraryImport("libc", EntryPoint = "setns", SetLastError = true)]
    private static partial int SetNamespace(int descriptor, int type);

    [LibraryImport("libc", EntryPoint = "socket", SetLastError = true)]
    private static partial int OpenSocket(int family, int type, int protocol);
}
