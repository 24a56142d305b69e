using Armadillo.Testing.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing;

/// <summary>Runs right after the binder, which also assigns each default to its property, as if somebody had chosen it.</summary>
internal sealed class UnsetDefaults(ArmadilloConfiguration configuration) : IConfigureOptions<TestOptions>
{
    /// <summary>Call this before the section is added, which puts its binder in front.</summary>
    public static void AddTo(IServiceCollection services)
    {
        if (!services.Any(service => !service.IsKeyedService && service.ImplementationType == typeof(UnsetDefaults)))
        {
            services.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<TestOptions>, UnsetDefaults>());
        }
    }

    public void Configure(TestOptions options)
    {
        if (!configuration.HasValueFor(options, nameof(TestOptions.Leftovers)))
        {
            options.ChosenLeftovers = null;
        }
    }
}
