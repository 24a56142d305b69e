using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Applications.Tests;

/// <summary>An error of the library inside a call of the user is a warning, and the call goes on.</summary>
public sealed class HookErrorTests
{
    [Fact]
    public void An_application_whose_configuration_cannot_be_listed_is_built()
    {
        ApplicationHosts.Observe();
        var builder = Host.CreateEmptyApplicationBuilder(new());
        builder.Configuration.Sources.Add(new Vault());

        using var host = builder.Build();
        host.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();

        Assert.Contains(HookBoundary.Warnings, line => line.Contains("in Vault.GetChildKeys", StringComparison.Ordinal));
    }

    private sealed class Vault : ConfigurationProvider, IConfigurationSource
    {
        public IConfigurationProvider Build(IConfigurationBuilder builder) => this;

        public override IEnumerable<string> GetChildKeys(IEnumerable<string> earlierKeys, string? parentPath) =>
            parentPath is null ? throw new NotSupportedException() : earlierKeys;
    }
}
