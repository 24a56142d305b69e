using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Kits;

/// <summary>Finds the executable of a server where distributions install it.</summary>
public static class InstalledProgram
{
    private static readonly string[] _directories = ["/usr/sbin", "/usr/libexec", "/usr/local/sbin", "/usr/local/bin", "/opt/homebrew/bin"];

    /// <summary>Returns the full path of an executable on PATH, or in a directory that is only on the PATH of administrators.</summary>
    /// <param name="name">The name of the executable.</param>
    /// <param name="package">The package that contains it in Debian and Ubuntu, for the message.</param>
    /// <exception cref="SpecException">It is not installed. The message says how to install it.</exception>
    public static string Find(string name, string package) =>
        SearchPath.Directories.Concat(HostPlatform.IsWindows ? [] : _directories)
            .SelectMany(directory => SearchPath.GetCandidates(Path.Combine(directory, name))).FirstOrDefault(File.Exists)
        ?? throw new SpecException(name, [$"'{name}' is not installed: {Advise(package)} Or give an image."]);

    private static string Advise(string package) => HostPlatform.IsWindows
        ? "it is not on PATH. Install it and add its directory to PATH."
        : $"it is neither on PATH nor in {string.Join(", ", _directories)}. On Debian and Ubuntu: apt-get install {package}.";
}
