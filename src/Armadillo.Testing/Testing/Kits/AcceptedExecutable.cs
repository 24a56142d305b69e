using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Kits;

/// <summary>
/// Remembers in the user's cache directory that an installed server is new enough, so that no later run has to start it to find out.
/// </summary>
internal sealed class AcceptedExecutable
{
    private readonly string _marker;

    public AcceptedExecutable(string executable, Version oldest)
    {
        var file = new FileInfo(File.ResolveLinkTarget(executable, returnFinalTarget: true)?.FullName ?? executable);
        var identity = string.Create(CultureInfo.InvariantCulture, $"{file.FullName} {file.Length} {file.LastWriteTimeUtc.Ticks} {oldest}");
        var name = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)));
        _marker = Path.Combine(HostPlatform.CacheDirectory, "armadillo-testing", "accepted", name);
    }

    public bool IsKnown => File.Exists(_marker);

    public void Remember() => FileErrors.Ignore(() =>
    {
        _ = Directory.CreateDirectory(Path.GetDirectoryName(_marker)!);
        File.WriteAllBytes(_marker, []);
    });
}
