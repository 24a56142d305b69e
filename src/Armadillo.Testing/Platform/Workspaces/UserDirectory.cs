using Armadillo.Testing.Native;

namespace Armadillo.Testing.Workspaces;

/// <summary>The directory in which the processes of one user find each other's topologies.</summary>
internal static class UserDirectory
{
    public static string Path => System.IO.Path.Combine(
        Environment.GetEnvironmentVariable("XDG_RUNTIME_DIR") is { Length: > 0 } runtime ? runtime : System.IO.Path.GetTempPath(),
        $"armadillo.{Environment.UserName}");

    /// <summary>Creates it, or a directory in it.</summary>
    /// <exception cref="IOException">It belongs to another user, who may want to read the tokens in it.</exception>
    public static void Create(string subdirectory = "")
    {
        try
        {
            PrivateFile.CreateDirectory(Path);
            Directory.CreateDirectory(System.IO.Path.Combine(Path, subdirectory));
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException($"The directory '{Path}' belongs to another user. Set the variable XDG_RUNTIME_DIR to a directory of your own.", e);
        }
    }
}
