using System.Globalization;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.Network;

/// <summary>Finds the address of a server in a connection string or URL, and replaces it.</summary>
internal static partial class AddressText
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>What may come before a keyword, and what may follow a value.</summary>
    private const string KeywordStart = @"(?<=(^|[;\s?&])", ValueEnd = @"(?=$|[;\s&])";

    /// <summary>Replaces <c>host:port</c>, <c>host,port</c>, and the keywords <c>Host=host</c> and <c>Port=port</c>.</summary>
    /// <returns>The new text; null when the text does not have the address in one of these forms.</returns>
    public static string? Replace(string text, Uri server, string newHost, int newPort)
    {
        var host = server.IsLoopback ? $@"(localhost|127\.0\.0\.1|\[?::1\]?|{Regex.Escape(server.Host)})" : Regex.Escape(server.Host);
        var port = server.Port.ToString(CultureInfo.InvariantCulture);
        var newPortText = newPort.ToString(CultureInfo.InvariantCulture);
        var pair = new Regex($@"(?<![\w.-]){host}(?<separator>:|,\s*){port}(?!\w)", Options);
        if (pair.IsMatch(text))
        {
            return pair.Replace(text, match => $"{newHost}{match.Groups["separator"].Value}{newPortText}");
        }

        var hostValue = new Regex($@"{KeywordStart}(host|server|data source|datasource|address)\s*=\s*){host}{ValueEnd}", Options);
        var portValue = new Regex($@"{KeywordStart}port\s*=\s*){port}{ValueEnd}", Options);
        if (hostValue.Count(text) != 1)
        {
            return null;
        }

        if (portValue.Count(text) == 1)
        {
            return portValue.Replace(hostValue.Replace(text, _ => newHost), newPortText);
        }

        // Where the port is left out, nobody knows which keyword the driver has for it.
        return null;
    }

    /// <summary>Returns whether a client with this connection string compares the host's name with its certificate.</summary>
    public static bool VerifiesHostName(string text) => HostVerification().IsMatch(text);

    /// <summary>The schemes with TLS end like <c>https</c> and <c>wss</c>.</summary>
    [GeneratedRegex(@"^[a-z]+(ps|ss)://|verify[-_ ]?(full|identity)|\b(ssl|tls)\s*=\s*true|\bencrypt\s*=\s*strict", Options)]
    private static partial Regex HostVerification();
}
