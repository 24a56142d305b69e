using System.ComponentModel;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Says what the key of a configured value shows about its server.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ConfigurationKeys
{
    /// <summary>The endings of a key that has only the host, as in <c>Db:Host</c> or <c>DB_HOST</c>.</summary>
    private static readonly string[] _hostEndings = ["Host", "HostName", "Server"];

    private static readonly string[] _addressNames =
        [.. _hostEndings, "Address", "Endpoint", "Configuration", "Connection", "ConnectionString"];

    /// <summary>Returns the key of the port that belongs to the key of a host; null for any other key.</summary>
    public static string? FindPortKey(string key) => _hostEndings
        .Where(ending => key.EndsWith(ending, StringComparison.OrdinalIgnoreCase))
        .Select(ending => key[..^ending.Length] + "Port")
        .FirstOrDefault();

    internal static bool NamesProduct(string key, ServerAddressing product) =>
        product.Schemes.Append(product.ProductName).Any(name => key.Contains(name, StringComparison.OrdinalIgnoreCase));

    /// <summary>A section with the name of a server may also hold other addresses, as in <c>Cache:CdnHost</c>.</summary>
    internal static bool IsAddressOf(string key, string server)
    {
        var names = key.Split(':').SkipWhile(name => !name.Equals(server, StringComparison.OrdinalIgnoreCase)).ToList();
        return names.Count > 0 && names.Skip(1).All(name => _addressNames.Contains(name, StringComparer.OrdinalIgnoreCase));
    }
}
