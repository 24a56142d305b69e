using Armadillo.Testing.AspNetCore.Configuration;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

[assembly: HostingStartup(typeof(EarlyConfiguration))]

namespace Armadillo.Testing.AspNetCore.Configuration;

/// <summary>
/// Reaches the configuration inside <c>WebApplication.CreateBuilder</c>. The callbacks of a factory run only in <c>Build</c>, when the
/// application may have read it already: https://github.com/dotnet/aspnetcore/issues/37680.
/// </summary>
internal sealed class EarlyConfiguration : IHostingStartup
{
    private static readonly AsyncLocal<Action<ConfigurationManager>?> _onCreated = new();

    /// <summary>Builds an application, and reports its configuration as soon as that exists.</summary>
    public static IHost Build(IHostBuilder host, IWebHostBuilder webHost, Action<ConfigurationManager> onCreated)
    {
        var key = WebHostDefaults.HostingStartupAssembliesKey;
        webHost.UseSetting(key, $"{webHost.GetSetting(key)};{typeof(EarlyConfiguration).Assembly.GetName().Name}".TrimStart(';'));
        _onCreated.Value = onCreated;
        try
        {
            return host.Build();
        }
        finally
        {
            _onCreated.Value = null;
        }
    }

    public void Configure(IWebHostBuilder builder) => builder.ConfigureAppConfiguration(static (_, configuration) =>
    {
        if (configuration is ConfigurationManager manager)
        {
            _onCreated.Value?.Invoke(manager);
        }
    });
}
