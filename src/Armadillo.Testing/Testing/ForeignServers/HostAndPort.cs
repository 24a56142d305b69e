using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Armadillo.Testing.ForeignServers;

/// <summary>The address of a server.</summary>
/// <remarks>The startup hook compiles this file too.</remarks>
/// <param name="Host">A host name, an IP address or the path of a Unix socket.</param>
/// <param name="Port">Null if the address names no port.</param>
internal readonly record struct HostAndPort(string Host, int? Port)
{
    public bool IsLoopback => Host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
        || (IPAddress.TryParse(Host, out var address) && IPAddress.IsLoopback(address));

    /// <summary>Whether it is a Unix socket, or a configured directory with one.</summary>
    public bool IsPath => Host.StartsWith('/');

    private bool IsName => !IPAddress.TryParse(Host, out _);

    /// <summary>Reads <c>host</c> or <c>host:port</c>. Returns null for any other text.</summary>
    public static HostAndPort? Parse(string text)
    {
        var host = text.Trim();
        int? port = null;
        var colon = host.LastIndexOf(':');
        if (colon > 0 && (host[colon - 1] == ']' || host.IndexOf(':', StringComparison.Ordinal) == colon))
        {
            port = ParsePort(host[(colon + 1)..]);
            host = port is null ? "" : host[..colon];
        }

        host = host.Trim('[', ']');
        var isHost = Uri.CheckHostName(host) != UriHostNameType.Unknown && !host.All(char.IsAsciiDigit);
        return isHost || host.StartsWith('/') ? new HostAndPort(host, port) : null;
    }

    public static int? ParsePort(string? text) => ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) ? port : null;

    /// <summary>Returns whether this configured address stands for an address that a connection has used.</summary>
    /// <remarks>A socket shows only an IP address, and a name may have others each time. So a remote name matches any remote IP.</remarks>
    public bool LeadsTo(HostAndPort used, int? defaultPort)
    {
        if (used.IsPath)
        {
            return Host == used.Host || IsDirectoryOf(used.Host);
        }

        if (IsPath || (Port ?? defaultPort) != used.Port)
        {
            return false;
        }

        if (IsLoopback || used.IsLoopback)
        {
            return IsLoopback && used.IsLoopback;
        }

        return Host.Equals(used.Host, StringComparison.OrdinalIgnoreCase) || (IsName && !used.IsName);
    }

    /// <summary>Like <see cref="LeadsTo"/>, for an address that must not be refused: its name may also be one of this machine.</summary>
    public bool Admits(HostAndPort used) =>
        LeadsTo(used, defaultPort: null) || (Port == used.Port && used.IsLoopback && IsName && ResolvesToLoopback());

    /// <summary>Returns whether the address is known to be on this machine, with nothing that listens there.</summary>
    public bool IsClosed()
    {
        if (IsPath)
        {
            return !Path.Exists(Host);
        }

        try
        {
            var port = Port;
            return IsLoopback
                && Array.TrueForAll(IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners(), own => own.Port != port);
        }
        catch (NetworkInformationException)
        {
            return false;
        }
    }

    public override string ToString()
    {
        if (IsPath)
        {
            return Host;
        }

        return Host.Contains(':', StringComparison.Ordinal) ? $"[{Host}]:{Port}" : $"{Host}:{Port}";
    }

    /// <summary>Some drivers take a directory, in which the name of the socket ends with the port.</summary>
    private bool IsDirectoryOf(string socket) => Path.GetDirectoryName(socket) == Path.TrimEndingDirectorySeparator(Host)
        && ParsePort(Path.GetExtension(socket).TrimStart('.')) is { } port && (Port ?? port) == port;

    private bool ResolvesToLoopback()
    {
        try
        {
            return Array.Exists(Dns.GetHostAddresses(Host), IPAddress.IsLoopback);
        }
        catch (Exception e) when (e is SocketException or ArgumentException)
        {
            return false;
        }
    }
}
