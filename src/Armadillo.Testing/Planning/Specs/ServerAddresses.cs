using System.Globalization;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Specs;

/// <summary>
/// The values that follow from the ports of a server, such as <c>url</c> and <c>address.raft</c>. They are known before any server is
/// planned, so servers can give them to each other. They always lead through the server's link.
/// </summary>
internal static class ServerAddresses
{
    private static readonly string[] _kinds = ["host", "port", "address", "url"];

    /// <summary>Whether the name of a value is that of an address, whichever ports the server has.</summary>
    public static bool IsAddress(string value) => _kinds.Contains(value.Split('.')[0], StringComparer.OrdinalIgnoreCase);

    /// <summary>Returns the names of the addresses of a server with these ports.</summary>
    public static IEnumerable<string> GetNames(IReadOnlyList<string> ports) => ports.Count == 0 ? [] :
    [
        .. _kinds,
        .. ports.Where(port => port != PortSpec.Main.Name).SelectMany(port => _kinds.Skip(1).Select(kind => $"{kind}.{port}")),
    ];

    /// <summary>Returns an address of a server; null when it has no such address.</summary>
    public static string? Find(InstanceAllocation server, string value)
    {
        var (kind, portName) = value.Split('.', 2) is [var first, var second] ? (first, second) : (value, null);
        var port = server.PeerPorts.Where(port => portName is null || port.Key.Equals(portName, StringComparison.OrdinalIgnoreCase))
            .OrderBy(port => portName is not null && port.Key != portName)
            .FirstOrDefault();
        if (port.Key is null)
        {
            return null;
        }

        // The scheme of a server describes its first port only.
        var isHttp = server.Scheme is null or "tcp" || (port.Key != server.PeerPorts[0].Key && server.Scheme != Uri.UriSchemeHttps);
        var endpoint = new UriBuilder(isHttp ? Uri.UriSchemeHttp : server.Scheme, server.Address, port.Value).Uri;
        var number = port.Value.ToString(CultureInfo.InvariantCulture);
        return kind.ToUpperInvariant() switch
        {
            "HOST" => endpoint.Host,
            "PORT" => number,
            "ADDRESS" => $"{endpoint.Host}:{number}",
            "URL" => endpoint.ToString().TrimEnd('/'),
            _ => null,
        };
    }
}
