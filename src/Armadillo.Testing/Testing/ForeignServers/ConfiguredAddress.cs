using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.ForeignServers;

/// <summary>An address in the settings of an application whose reads the library does not see.</summary>
/// <param name="Setting">The setting.</param>
/// <param name="Address">The address, with the default port of its product if the setting has none.</param>
/// <param name="Product">Null unless the value or the key shows one of the fixture's products.</param>
internal sealed record ConfiguredAddress(ApplicationSetting Setting, HostAndPort Address, ServerAddressing? Product)
{
    /// <param name="settings">The settings, of which several may have the same key.</param>
    /// <param name="servers">The products of the fixture, by the names of its instances.</param>
    public static List<ConfiguredAddress> List(
        IReadOnlyList<ApplicationSetting> settings, IReadOnlyDictionary<string, ServerAddressing> servers)
    {
        var values = settings.ToLookup(setting => setting.Key, setting => setting.Value, StringComparer.OrdinalIgnoreCase);
        return
        [
            .. from setting in settings
               from text in AddPorts(setting, values)
               let value = new AddressValue(text)
               where value.Addresses.Count > 0
               let product = FindProduct(setting.Key, value, servers)
               from address in value.Addresses
               select new ConfiguredAddress(setting, address with { Port = address.Port ?? product?.DefaultPort }, product),
        ];
    }

    /// <summary>The port of a host may have a key of its own.</summary>
    private static IEnumerable<string> AddPorts(ApplicationSetting setting, ILookup<string, string> values)
    {
        var isHost = Uri.CheckHostName(setting.Value) != UriHostNameType.Unknown;
        var ports = isHost && ConfigurationKeys.FindPortKey(setting.Key) is { } portKey ? values[portKey] : [];
        return ports.Select(port => $"{setting.Value}:{port}").DefaultIfEmpty(setting.Value);
    }

    private static ServerAddressing? FindProduct(string key, AddressValue value, IReadOnlyDictionary<string, ServerAddressing> servers)
    {
        if (servers.Values.FirstOrDefault(value.BelongsTo) is { } product)
        {
            return product;
        }

        // A URL of another scheme, or a host without a port, leads to something else or to the default port.
        return value is { Scheme: null, Addresses: [{ Port: >= 1024 }, ..] } ? servers.FirstOrDefault(IsNamedByKey).Value : null;

        bool IsNamedByKey(KeyValuePair<string, ServerAddressing> server) =>
            ConfigurationKeys.NamesProduct(key, server.Value) || ConfigurationKeys.IsAddressOf(key, server.Key);
    }
}
