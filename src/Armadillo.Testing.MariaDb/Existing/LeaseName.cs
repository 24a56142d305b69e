using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.MariaDb.Existing;

/// <summary>
/// The name of a lease, of its lock, and of its database and user unless the spec names them. It ends with a checksum, so that a name that
/// somebody else has made up is not reported as one. It fits the 32 characters that MySQL allows for a user.
/// </summary>
internal static partial class LeaseName
{
    public static string Create() => AddChecksum(RandomNumberGenerator.GetHexString(12, lowercase: true));

    /// <summary>Returns the lease that a name consists of, apart from a suffix; otherwise null.</summary>
    public static string? Find(string name) =>
        Pattern().Match(name) is { Success: true } match && AddChecksum(match.Groups["random"].Value) == match.Groups["lease"].Value
            ? match.Groups["lease"].Value
            : null;

    private static string AddChecksum(string random) =>
        $"armadillo_{random}{Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes($"armadillo lease {random}")), 0, 4)}";

    [GeneratedRegex(@"^(?<lease>armadillo_(?<random>[0-9a-f]{12})[0-9a-f]{8})(_[0-9a-z_]+)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Pattern();
}
