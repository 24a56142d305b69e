using System.ComponentModel;
using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Kits;

/// <summary>Finds the executable of a server where distributions install it.</summary>
public static class InstalledProgram
{
    private static readonly string[] _directories =
        ["/usr/sbin", "/usr/libexec", "/usr/local/sbin", "/usr/local/bin", "/opt/homebrew/bin", "/opt/homebrew/sbin"];

    /// <summary>Says where the executables are searched for, as in <c>it is not on PATH</c>.</summary>
    internal static string SearchedPlaces =>
        HostPlatform.IsWindows ? "it is not on PATH" : $"it is neither on PATH nor in {string.Join(", ", _directories)}";

    /// <summary>Returns the full path of an executable on PATH, or in a directory that is only on the PATH of administrators.</summary>
    /// <param name="name">The name of the executable.</param>
    /// <param name="package">The package that contains it in Debian and Ubuntu, for the message.</param>
    /// <exception cref="SpecException">It is not installed. The message says how to install it.</exception>
    public static string Find(string name, string package)
    {
        if (TryFind(name) is { } path)
        {
            return path;
        }

        var advice = PackageManagers.Find() == PackageManager.Apt
            ? $"On Debian and Ubuntu: apt-get install {package}."
            : "Install it and add its directory to PATH.";
        throw new SpecException(name, [$"'{name}' is not installed: {SearchedPlaces}. {advice} Or give an image."]);
    }

    /// <summary>Returns the full path of an executable, or <see langword="null"/> when it is not installed.</summary>
    /// <param name="executable">Its path, or a name to search for as <see cref="Find"/> does.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static string? TryFind(string executable) => Path.GetFileName(executable) != executable
        ? ProgramLocator.Find(executable)
        : SearchPath.Directories.Concat(HostPlatform.IsWindows ? [] : _directories)
            .SelectMany(directory => SearchPath.GetCandidates(Path.Combine(directory, executable))).FirstOrDefault(SearchPath.Exists);

    /// <summary>Returns whether a file exists. A symbolic link that an uninstalled program has left does not count.</summary>
    /// <param name="path">The path of the file.</param>
    public static bool Exists(string path) => SearchPath.Exists(path);

    /// <summary>Returns the full path of an executable in the directory of another one, or <see langword="null"/> for none.</summary>
    /// <param name="server">The path that a spec has for its server. For a name or <see langword="null"/>, nothing is found.</param>
    /// <param name="name">The name of the executable.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static string? TryFindBeside(string? server, string name) =>
        Path.GetDirectoryName(server) is { Length: > 0 } directory ? TryFind(Path.Combine(directory, name)) : null;
}
