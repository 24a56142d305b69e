using System.Reflection;
using Armadillo.Testing.Identity;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Configuration;

/// <summary>Applies configured settings to the servers of a system. Code has created their specs already, and its values win.</summary>
internal static class SystemSettings
{
    private const BindingFlags PrivateMethods = BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.Instance;

    /// <summary>Adds the configuration sections of all servers.</summary>
    public static void AddSections(IServiceCollection services, SystemSpec system)
    {
        foreach (var server in system.Servers)
        {
            if (server is SystemSpec inner)
            {
                AddSections(services, inner);
                continue;
            }

            // A static interface member can only be called through a type argument.
            typeof(SystemSettings).GetMethod(nameof(AddSectionsOf), PrivateMethods)!.MakeGenericMethod(server.GetType())
                .CreateDelegate<Action<IServiceCollection>>()(services);
        }
    }

    /// <summary>Returns a system whose servers have the configured values wherever the code has set none.</summary>
    /// <exception cref="ConfigurationException">A key or variable is unknown, or its value cannot be used.</exception>
    public static SystemSpec Apply(IServiceProvider services, SystemSpec system) => system with
    {
        Servers = [.. system.Servers.Select(server => ApplyToServer(services, server))],
    };

    /// <summary>Returns a spec with the configured values wherever the code has set none.</summary>
    public static ITopologySpec ApplyToServer(IServiceProvider services, ITopologySpec server)
    {
        if (server is SystemSpec inner)
        {
            return Apply(services, inner);
        }

        var configuration = services.GetRequiredService<ArmadilloConfiguration>();
        if (!configuration.HasSectionFor(server) || server.GetType().GetConstructor(Type.EmptyTypes) is not { } constructor)
        {
            return server;
        }

        var configured = constructor.Invoke(null);
        configuration.Bind(configured);
        var merged = (ITopologySpec)Merge(server, constructor.Invoke(null), configured);
        return ServerChoices.PreferCode(merged, isConfigured: property => property.GetValue(server) is null);
    }

    private static void AddSectionsOf<TSpec>(IServiceCollection services)
        where TSpec : ITopologySpec => TSpec.AddConfigurationSections(services);

    /// <summary>Returns a copy of an object from code, with the configured value of each property that the code has left alone.</summary>
    private static object Merge(object fromCode, object defaults, object configured)
    {
        var merged = typeof(object).GetMethod(nameof(MemberwiseClone), PrivateMethods)!.Invoke(fromCode, null)!;
        foreach (var property in FindSettings(fromCode))
        {
            var codeValue = property.GetValue(fromCode);
            var defaultValue = property.GetValue(defaults);
            var configuredValue = property.GetValue(configured);
            if (Fingerprint.AreEqual(configuredValue, defaultValue))
            {
                continue;
            }

            var isSetInCode = !Fingerprint.AreEqual(codeValue, defaultValue)
                || (fromCode is ITopologySpec spec && spec.AssignedProperties.Contains(property.Name));
            property.SetValue(merged, isSetInCode ? Combine(property, codeValue, defaultValue, configuredValue) : configuredValue);
        }

        return merged;
    }

    /// <summary>Combines dictionaries and groups of settings value by value. Of anything else, the value from code remains.</summary>
    private static object? Combine(PropertyInfo property, object? fromCode, object? defaults, object? configured)
    {
        var key = new ConfigurationKey(property.Name, property);
        if (fromCode is IReadOnlyDictionary<string, string> codeEntries
            && configured is IReadOnlyDictionary<string, string> configuredEntries
            && key.Type.IsAssignableFrom(typeof(Dictionary<string, string>)))
        {
            return codeEntries.Concat(configuredEntries.Where(entry => !codeEntries.ContainsKey(entry.Key))).ToDictionary();
        }

        return key.IsGroup && fromCode is not null && defaults is not null && configured is not null
            ? Merge(fromCode, defaults, configured)
            : fromCode;
    }

    /// <summary>Leaves out the name of a server: code refers to it, and a system may have several servers of a kind.</summary>
    private static IEnumerable<PropertyInfo> FindSettings(object target) => target.GetType().GetProperties()
        .Where(property => property is { CanRead: true, SetMethod: { IsPublic: true, IsStatic: false } })
        .Where(property => property.GetIndexParameters().Length == 0 && !(target is ITopologySpec && property.Name == "Name"));
}
