using Armadillo.Testing.Native;
using Armadillo.Testing.Processes;

namespace Armadillo.Testing.Kits;

internal enum PackageManager
{
    None,

    Apt,

    Dnf,

    Homebrew,
}

/// <summary>Finds out how software is installed on this machine.</summary>
internal static class PackageManagers
{
    public static PackageManager Find()
    {
        if (HostPlatform.IsWindows)
        {
            return PackageManager.None;
        }

        // Not on PATH, which a test run may have shortened.
        if (File.Exists("/usr/bin/apt-get"))
        {
            return PackageManager.Apt;
        }

        if (File.Exists("/usr/bin/dnf"))
        {
            return PackageManager.Dnf;
        }

        return HostPlatform.UsesHomebrew || SearchPath.Find("brew") is not null ? PackageManager.Homebrew : PackageManager.None;
    }
}
