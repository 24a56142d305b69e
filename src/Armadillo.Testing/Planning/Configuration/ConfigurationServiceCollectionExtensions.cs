using System.ComponentModel;
using Armadillo.Testing.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing;

/// <summary>Makes options and specs configurable.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ConfigurationServiceCollectionExtensions
{
    /// <summary>
    /// Makes the settable properties of a type configurable, from the file <c>armadillo.json</c> and from variables
    /// <c>ARMADILLO_*</c>. Options get the values through <c>IOptions</c>, before those set in code; specs through
    /// <see cref="GetConfiguredSpec{TSpec}"/>. Adding a section again changes nothing.
    /// </summary>
    /// <typeparam name="T">Options, or a spec. Derived types are configured too.</typeparam>
    /// <param name="services">The collection.</param>
    /// <param name="path">Path of the section, for example <c>ArangoDb:Cluster</c>; empty for the root.</param>
    /// <param name="variable">A short variable for one property, for example <c>ARMADILLO_ARANGOD</c>. Default: none.</param>
    /// <param name="property">The property that <paramref name="variable"/> sets.</param>
    public static IServiceCollection AddArmadilloSection<T>(this IServiceCollection services, string path, string? variable = null, string? property = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(path);
        if (services.Any(s => s.ImplementationInstance is RegisteredSection known && known.Path == path && known.TargetType == typeof(T)))
        {
            return services;
        }

        var alias = variable is null || property is null ? null : new VariableAlias(variable, path.Length == 0 ? property : ConfigurationPath.Combine(path, property));
        services.AddSingleton(new RegisteredSection(path, typeof(T), alias));
        services.TryAddSingleton(static _ => ConfigurationEnvironment.FromCurrentProcess());
        services.TryAddSingleton<ArmadilloConfiguration>();
        // Inserted first, so that options set in code win, even those registered before this call.
        services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<T>>(static provider =>
            new ConfigureNamedOptions<T>(name: null, provider.GetRequiredService<ArmadilloConfiguration>().Bind)));
        return services;
    }

    /// <summary>
    /// Adds a configuration built in code, for example a section of the test project's own file. It wins over
    /// <c>armadillo.json</c>; variables win over it.
    /// </summary>
    /// <param name="services">The collection.</param>
    /// <param name="configuration">The configuration, with <c>TimeoutMultiplier</c> and the like at its root.</param>
    /// <param name="name">Its name in messages.</param>
    public static IServiceCollection AddArmadilloConfiguration(this IServiceCollection services, IConfiguration configuration, string name)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        ArgumentException.ThrowIfNullOrEmpty(name);
        return services.AddSingleton(new RegisteredConfiguration(configuration, name));
    }

    /// <summary>Creates a spec with all configured values, as a fixture's <c>Configure</c> gets it.</summary>
    /// <exception cref="ConfigurationException">A key or variable is unknown, or its value cannot be used.</exception>
    public static TSpec GetConfiguredSpec<TSpec>(this IServiceProvider services)
        where TSpec : ITopologySpec, new()
    {
        var configuration = services.GetRequiredService<ArmadilloConfiguration>();
        object configured = new TSpec();
        configuration.Bind(configured);

        // The binder also assigns each default to its property, and a spec could no longer tell which ones have been set.
        object spec = new TSpec();
        var settings = typeof(TSpec).GetProperties().Where(property => property is { CanRead: true, SetMethod.IsPublic: true });
        foreach (var property in settings.Where(property => configuration.HasValueFor(spec, property.Name)))
        {
            property.SetValue(spec, property.GetValue(configured));
        }

        return (TSpec)spec;
    }
}
