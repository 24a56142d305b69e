using System.Data.Common;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.CallbackServers;

/// <summary>Keeps the clients of a local server from choosing TLS by themselves, so that sweeps can read their traffic.</summary>
internal static class PlainText
{
    private const string ValueName = "connectionString";

    /// <summary>A key with one of these is a choice about encryption, or shows that the text is a URL.</summary>
    private static readonly string[] _decidingWords = ["ssl", "tls", "cert", "encrypt", "binding", "publickey", "public key", "://"];

    /// <summary>Returns the server with the settings of its protocol in its connection string, unless that has made a choice.</summary>
    public static StartedServer Prefer(StartedServer server, IWireProtocol protocol)
    {
        if (protocol.PlainTextSettings is not { } settings || !server.Endpoint.IsLoopback
            || !server.Values.TryGetValue(ValueName, out var connectionString) || !IsUndecided(connectionString))
        {
            return server;
        }

        var values = new Dictionary<string, string>(server.Values, StringComparer.OrdinalIgnoreCase)
        {
            [ValueName] = $"{connectionString.TrimEnd().TrimEnd(';')};{settings}",
        };
        return server with { Values = values };
    }

    private static bool IsUndecided(string connectionString)
    {
        try
        {
            // Options that spaces separate look like one key.
            var keys = new DbConnectionStringBuilder { ConnectionString = connectionString }.Keys.Cast<string>().ToList();
            return keys.Count > 1
                && !keys.Exists(key => _decidingWords.Any(word => key.Contains(word, StringComparison.OrdinalIgnoreCase)));
        }
        catch (ArgumentException)
        {
            return false;
        }
    }
}
