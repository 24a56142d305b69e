using Armadillo.Testing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.TestSupport;

/// <summary>For the tests in a folder named Level1, whose subject is the inference or another default of level 1.</summary>
internal static class Level1Services
{
    /// <summary>Gives these services the defaults of a project without <c>ArmadilloDefaults</c>.</summary>
    public static IServiceCollection UseLevel1(this IServiceCollection services) => services.AddArmadilloConfiguration(
        new ConfigurationBuilder().AddInMemoryCollection([new("Defaults", "1")]).Build(), nameof(UseLevel1));
}
