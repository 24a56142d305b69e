using Armadillo.Testing.Native;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Replaces a file so that a reader, or a run that is cut off, finds either its old or its new content.</summary>
internal static class AtomicFile
{
    /// <summary>Returns the file that a symbolic link stands for, because a rename would replace the link itself.</summary>
    public static string FollowLinks(string path)
    {
        var file = new FileInfo(path);
        return file.LinkTarget is null ? file.FullName : file.ResolveLinkTarget(returnFinalTarget: true)!.FullName;
    }

    public static void Write(string path, byte[] content)
    {
        var unfinished = $"{path}.{Guid.NewGuid():N}.tmp";
        try
        {
            File.WriteAllBytes(unfinished, content);
            if (!HostPlatform.IsWindows && File.Exists(path))
            {
                File.SetUnixFileMode(unfinished, File.GetUnixFileMode(path));
            }

            File.Move(unfinished, path, overwrite: true);
        }
        finally
        {
            File.Delete(unfinished);
        }
    }
}
