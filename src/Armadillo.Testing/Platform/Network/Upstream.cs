using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Network;

/// <summary>
/// A server behind a link whose address the library has not chosen: an existing server, or one that a callback starts. It may move to
/// another port, while its clients keep the port of the link.
/// </summary>
internal sealed class Upstream
{
    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The values that are of no use unless they lead to the server.</summary>
    private static readonly string[] _addressValues = ["connectionString", "url"];

    private volatile Location _location;

    private Upstream(Location location, string? obstacle)
    {
        _location = location;
        Obstacle = obstacle;

        // A certificate for localhost is not valid for the address.
        LinkHost = location.Endpoint.Host == "localhost" && location.Values.Values.Any(AddressText.VerifiesHostName)
            ? "localhost"
            : "127.0.0.1";
    }

    /// <summary>Where the server listens now.</summary>
    public Uri Endpoint => _location.Endpoint;

    /// <summary>Where its link connects to.</summary>
    public IPEndPoint Address => _location.Address;

    /// <summary>The values with which clients reach the server directly.</summary>
    public IReadOnlyDictionary<string, string> Values => _location.Values;

    /// <summary>Why clients cannot be sent through the link, so that they get the direct values; null when they can.</summary>
    public string? Obstacle { get; }

    private string LinkHost { get; }

    /// <summary>Resolves the address, and checks that the values can be redirected.</summary>
    public static async Task<Upstream> CreateAsync(
        Uri endpoint, IReadOnlyDictionary<string, string> values, string? obstacle, CancellationToken cancellationToken)
    {
        var address = await ResolveAsync(endpoint, cancellationToken).ConfigureAwait(false);
        if (address is null)
        {
            obstacle ??= $"its address, {endpoint.Authority}, is not that of a TCP port";
        }

        var location = new Location(endpoint, address ?? new IPEndPoint(IPAddress.Loopback, 0), values);
        return new Upstream(location, obstacle ?? FindObstacle(endpoint, values));
    }

    /// <summary>Returns the endpoint for the clients of a link.</summary>
    public Uri GetEndpoint(int linkPort) =>
        Obstacle is null ? new UriBuilder(Endpoint) { Host = LinkHost, Port = linkPort }.Uri : Endpoint;

    /// <summary>Returns the values for the clients of a link.</summary>
    public IReadOnlyDictionary<string, string> GetValues(int linkPort) =>
        Obstacle is null ? Redirect(Values, Endpoint, LinkHost, linkPort) : Values;

    /// <summary>Follows a server that has been started again.</summary>
    /// <param name="endpoint">Where it listens now.</param>
    /// <param name="values">The values that its start has returned.</param>
    /// <param name="cancellationToken">Cancels the lookup of the address.</param>
    /// <exception cref="InvalidOperationException">What its clients have got no longer works.</exception>
    public async Task MoveAsync(Uri endpoint, IReadOnlyDictionary<string, string> values, CancellationToken cancellationToken)
    {
        if (Obstacle is not null && endpoint.Authority != Endpoint.Authority)
        {
            throw new InvalidOperationException(
                $"it has moved from {Endpoint.Authority} to {endpoint.Authority}, and its clients cannot follow, because {Obstacle}");
        }

        var expected = Redirect(Values, Endpoint, endpoint.Host, endpoint.Port);
        foreach (var (name, value) in Redirect(values, endpoint, endpoint.Host, endpoint.Port))
        {
            if (expected.GetValueOrDefault(name) != value)
            {
                throw new InvalidOperationException($"its {name} has changed in more than the address, and its clients have the old one");
            }
        }

        var address = await ResolveAsync(endpoint, cancellationToken).ConfigureAwait(false);
        _location = new Location(endpoint, address ?? Address, expected);
    }

    private static string? FindObstacle(Uri endpoint, IReadOnlyDictionary<string, string> values)
    {
        foreach (var name in _addressValues)
        {
            if (!values.TryGetValue(name, out var value))
            {
                continue;
            }

            if (AddressText.Replace(value, endpoint, endpoint.Host, endpoint.Port) is null && !IsUrlOf(value, endpoint))
            {
                return $"its {name} does not contain its host and port, {endpoint.Host} and {endpoint.Port}, so they cannot be replaced";
            }

            if (!endpoint.IsLoopback && AddressText.VerifiesHostName(value))
            {
                return $"its {name} makes clients check that the certificate is that of {endpoint.Host}, which a link does not have";
            }
        }

        return null;
    }

    /// <summary>A URL leaves out the default port of its scheme.</summary>
    private static bool IsUrlOf(string value, Uri endpoint) =>
        Uri.TryCreate(value, UriKind.Absolute, out var url) && url.Host == endpoint.Host && url.Port == endpoint.Port;

    private static Dictionary<string, string> Redirect(IReadOnlyDictionary<string, string> values, Uri from, string host, int port)
    {
        var portText = port.ToString(CultureInfo.InvariantCulture);
        var redirected = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in values)
        {
            redirected[name] = name switch
            {
                "host" => host,
                "port" => portText,
                "address" => $"{host}:{portText}",
                "user" or "password" or "database" => value,
                _ => AddressText.Replace(value, from, host, port) ?? RedirectUrl(value),
            };
        }

        return redirected;

        string RedirectUrl(string value) =>
            IsUrlOf(value, from) ? new UriBuilder(value) { Host = host, Port = port }.Uri.AbsoluteUri.TrimEnd('/') : value;
    }

    /// <summary>Of several addresses, as <c>localhost</c> has, takes the first that accepts a connection.</summary>
    private static async Task<IPEndPoint?> ResolveAsync(Uri endpoint, CancellationToken cancellationToken)
    {
        if (endpoint.Port <= 0 || endpoint.IdnHost.Length == 0)
        {
            return null;
        }

        if (IPAddress.TryParse(endpoint.IdnHost, out var literal))
        {
            return new IPEndPoint(literal, endpoint.Port);
        }

        List<IPEndPoint> candidates;
        try
        {
            var addresses = await Dns.GetHostAddressesAsync(endpoint.IdnHost, cancellationToken).ConfigureAwait(false);
            candidates = [.. addresses.OrderBy(address => address.AddressFamily).Select(address => new IPEndPoint(address, endpoint.Port))];
        }
        catch (SocketException)
        {
            return null;
        }

        foreach (var candidate in candidates)
        {
            if (candidates.Count == 1 || await AcceptsAsync(candidate, cancellationToken).ConfigureAwait(false))
            {
                return candidate;
            }
        }

        return candidates.FirstOrDefault();
    }

    private static async Task<bool> AcceptsAsync(IPEndPoint address, CancellationToken cancellationToken)
    {
        using var timeout = Deadline.After(_connectTimeout, TimeProvider.System).CreateTokenSource(cancellationToken);
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(address, timeout.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private sealed record Location(Uri Endpoint, IPEndPoint Address, IReadOnlyDictionary<string, string> Values);
}
