namespace Armadillo.Testing.Native;

/// <summary>The user and the group that a file belongs to.</summary>
internal static class FileOwner
{
    /// <summary>Whether copies must keep their owners, as root's do, and this process cannot see to it: the C libraries describe owners differently.</summary>
    public static bool NeedsCopyProgram => HostPlatform.IsPosix && !HostPlatform.IsLinux && Environment.IsPrivilegedProcess;

    /// <summary>Gives a file to the owner of another one. Only root can do this, and only root needs to.</summary>
    public static unsafe void Copy(string from, string to)
    {
        if (!HostPlatform.IsLinux || !Environment.IsPrivilegedProcess)
        {
            return;
        }

        LibC.FileStatus status;
        if (LibC.GetStatus(0, from, LibC.NoFollow, LibC.FileStatus.WantOwner, &status) != 0 || LibC.ChangeOwner(to, status.User, status.Group) != 0)
        {
            throw new IOException($"'{to}' could not be given to the owner of '{from}'.");
        }
    }

    /// <summary>Whether two files belong to the same user. Where that is not known: yes.</summary>
    public static bool IsSame(string path, string other) =>
        Find(path, followLink: false) is not { } owner || Find(other, followLink: false) is not { } otherOwner || owner == otherOwner;

    /// <summary>Returns the number of the user who owns a file; <see langword="null"/> when it cannot be read.</summary>
    internal static unsafe uint? Find(string path, bool followLink = true)
    {
        LibC.FileStatus status;
        return HostPlatform.IsLinux && LibC.GetStatus(0, path, followLink ? 0 : LibC.NoFollow, LibC.FileStatus.WantOwner, &status) == 0
            ? status.User
            : null;
    }
}
