namespace Armadillo.Testing.Native;

/// <summary>Recognizes sockets, devices and pipes without opening them, which could block.</summary>
internal static class SpecialFile
{
    private const int TypeBits = 0xF000;
    private const int RegularFile = 0x8000;
    private const int Directory = 0x4000;

    /// <summary>Returns whether a path leads to something else than a regular file or a directory. Where that is not known: no.</summary>
    public static unsafe bool Exists(string path)
    {
        LibC.FileStatus status;
        return HostPlatform.IsLinux && LibC.GetStatus(0, path, flags: 0, LibC.FileStatus.WantType, &status) == 0
            && (status.Mode & TypeBits) is not (RegularFile or Directory);
    }
}
