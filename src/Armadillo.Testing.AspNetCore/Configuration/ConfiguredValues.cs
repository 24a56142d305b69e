using Armadillo.Testing.ForeignServers;
using Microsoft.Extensions.Configuration;

namespace Armadillo.Testing.AspNetCore.Configuration;

/// <summary>Describes the configuration of one application for the check against foreign servers.</summary>
/// <param name="configuration">The configuration.</param>
/// <param name="findOrigin">Gets a key and its value, and returns where the value comes from.</param>
internal sealed class ConfiguredValues(IConfigurationRoot configuration, Func<string, string, ValueOrigin> findOrigin)
{
    public ConfiguredValue? Find(string key)
    {
        if (configuration[key] is not { Length: > 0 } text)
        {
            return null;
        }

        var isHost = Uri.CheckHostName(text) != UriHostNameType.Unknown;
        if (isHost && ConfigurationKeys.FindPortKey(key) is { } portKey && configuration[portKey] is { } port)
        {
            var hostOrigin = findOrigin(key, text);
            var origin = hostOrigin == ValueOrigin.Application ? findOrigin(portKey, port) : hostOrigin;
            return new ConfiguredValue(key, $"{text}:{port}", origin) { PortKey = portKey };
        }

        return new ConfiguredValue(key, text, findOrigin(key, text));
    }

    /// <summary>Returns the current values, and those that they hide. An application that reads a file itself gets a hidden one.</summary>
    public IEnumerable<ConfiguredValue> List()
    {
        foreach (var (key, current) in configuration.AsEnumerable())
        {
            if (Find(key) is { } value)
            {
                yield return value;
            }

            foreach (var provider in configuration.Providers)
            {
                if (provider.TryGet(key, out var hidden) && hidden is not null && hidden != current)
                {
                    yield return new ConfiguredValue(key, hidden, ValueOrigin.Replaced);
                }
            }
        }
    }
}
