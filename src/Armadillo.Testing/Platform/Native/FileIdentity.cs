using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Armadillo.Testing.Native;

/// <summary>Determines whether two paths, or one path at two times, are the same file.</summary>
internal static class FileIdentity
{
    /// <summary>Returns a number that a file keeps when it is renamed; null when there is no file.</summary>
    public static unsafe long? Of(string path)
    {
        if (HostPlatform.IsWindows)
        {
            return WindowsFile.GetIndex(path);
        }

        if (!HostPlatform.IsLinux)
        {
            return File.Exists(path) ? File.GetCreationTimeUtc(path).Ticks : null;
        }

        LibC.FileStatus status;
        return LibC.GetStatus(0, path, 0, LibC.FileStatus.WantInode, &status) == 0 ? (long)status.Inode : null;
    }
}

/// <summary>What Windows knows of files and .NET does not tell.</summary>
[SupportedOSPlatform("windows")]
internal static unsafe partial class WindowsFile
{
    /// <summary>Returns the number of a file on its disk; null when there is none. A creation time would not do: a new file of the same name can inherit it.</summary>
    public static long? GetIndex(string path)
    {
        try
        {
            using var file = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            WindowsFileInformation information;
            return GetInformation(file, &information) == 0 ? null : ((long)information.IndexHigh << 32) | information.IndexLow;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    [LibraryImport("kernel32.dll", EntryPoint = "GetFileInformationByHandle", SetLastError = true)]
    private static partial int GetInformation(SafeFileHandle file, WindowsFileInformation* information);
}

/// <summary>The part of BY_HANDLE_FILE_INFORMATION that is of use.</summary>
[StructLayout(LayoutKind.Explicit, Size = 52)]
internal struct WindowsFileInformation
{
    [FieldOffset(44)]
    public uint IndexHigh;

    [FieldOffset(48)]
    public uint IndexLow;
}
