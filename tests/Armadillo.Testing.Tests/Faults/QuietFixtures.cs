using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Tests.Faults;

/// <summary>Options for fixtures whose tests fail on purpose, and should leave nothing behind.</summary>
internal static class QuietFixtures
{
    public static void Configure(IServiceCollection services) => services
        .Configure<ArmadilloOptions>(options => options.Retention = Retention.Delete)
        .Configure<TestOptions>(options => options.FailureBundles = false);
}
