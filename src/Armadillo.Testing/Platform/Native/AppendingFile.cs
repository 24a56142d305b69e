using System.Security.AccessControl;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Native;

/// <summary>Opens files to which several processes write.</summary>
internal static class AppendingFile
{
    /// <summary>Opens or creates a file so that every write goes to its present end. .NET's own mode writes to where the end was when it opened the file.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    public static unsafe FileStream Open(string path)
    {
        if (HostPlatform.IsWindows)
        {
            // Without the right to write elsewhere, Windows ignores the offset.
            const FileSystemRights Rights = FileSystemRights.AppendData | FileSystemRights.Synchronize;
            const FileShare Share = FileShare.ReadWrite | FileShare.Delete;
            return new FileInfo(path).Create(FileMode.Append, Rights, Share, bufferSize: 1, FileOptions.None, fileSecurity: null);
        }

        if (!HostPlatform.IsLinux)
        {
            return new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
        }

        fixed (byte* pointer = Encoding.UTF8.GetBytes(path + '\0'))
        {
            var descriptor = LibC.Open(pointer, LibC.OpenWriteOnly | LibC.OpenCreate | LibC.OpenAppend | LibC.OpenCloseOnExec, Convert.ToInt32("644", 8));
            return descriptor >= 0
                ? new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.Write, bufferSize: 0)
                : throw new IOException($"'{path}' cannot be written to: {System.Runtime.InteropServices.Marshal.GetLastPInvokeErrorMessage()}");
        }
    }
}
