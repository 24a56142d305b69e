namespace Armadillo.Testing.Native;

/// <summary>Recognises files that are sockets. They cannot be copied.</summary>
internal static class SocketFile
{
    private const int WindowsSharingViolation = unchecked((int)0x80070020);
    private const int LinuxWouldBlock = 11;
    private const int MacWouldBlock = 35;

    /// <summary>Returns whether a path that cannot be read is a socket: it exists and cannot be opened, although nobody has locked it.</summary>
    public static bool IsSocket(string path)
    {
        try
        {
            using var file = File.OpenHandle(path);
            return false;
        }
        catch (IOException e)
        {
            return File.Exists(path) && e.HResult is not (WindowsSharingViolation or LinuxWouldBlock or MacWouldBlock);
        }
    }
}
