namespace Armadillo.Testing.Native;

/// <summary>Files and directories that only the current user can read.</summary>
internal static class PrivateFile
{
    private const UnixFileMode UserReadWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    public static bool IsPrivate(string path) =>
        HostPlatform.IsWindows ? WindowsAcl.IsPrivate(path) : HostPlatform.IsPosix && File.GetUnixFileMode(path) == UserReadWrite;

    public static async Task WriteAsync(string path, string text, CancellationToken cancellationToken)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };
        if (HostPlatform.IsPosix)
        {
            options.UnixCreateMode = UserReadWrite;
        }

        var writer = HostPlatform.IsWindows ? new StreamWriter(WindowsAcl.CreatePrivateFile(path)) : new StreamWriter(path, options);
        await using (writer.ConfigureAwait(false))
        {
            await writer.WriteAsync(text.AsMemory(), cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Creates the directory, or makes an existing one private to the user.</summary>
    /// <exception cref="UnauthorizedAccessException">It belongs to another user.</exception>
    public static void CreateDirectory(string path)
    {
        if (HostPlatform.IsPosix)
        {
            Directory.CreateDirectory(path, UserReadWrite | UnixFileMode.UserExecute);
            File.SetUnixFileMode(path, UserReadWrite | UnixFileMode.UserExecute);
        }
        else if (HostPlatform.IsWindows)
        {
            WindowsAcl.MakePrivate(Directory.CreateDirectory(path));
        }
    }
}
