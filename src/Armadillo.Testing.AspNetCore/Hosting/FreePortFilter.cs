using System.Net;
using Armadillo.Testing.AspNetCore.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.HostFiltering;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.AspNetCore.Hosting;

/// <summary>
/// Moves Kestrel to free ports on loopback. A filter runs after the host has collected the addresses, and before Kestrel binds them.
/// </summary>
internal sealed class FreePortFilter(ApplicationConfiguration configuration) : IStartupFilter
{
    /// <summary>Kestrel cannot choose a port for the name localhost.</summary>
    private const string Host = "127.0.0.1";

    private static readonly string[] _keys = [WebHostDefaults.ServerUrlsKey, WebHostDefaults.HttpPortsKey, WebHostDefaults.HttpsPortsKey];

    private bool HasAddressOfTest => _keys.Any(configuration.IsSetByTest);

    public void AddTo(IServiceCollection services)
    {
        services.AddSingleton<IStartupFilter>(this).PostConfigure<SocketTransportOptions>(MoveToLoopback);
        services.AddOptions<HostFilteringOptions>().PostConfigure<IServer>(static (options, server) =>
        {
            if (server is not TestServer && options.AllowedHosts.Contains("localhost", StringComparer.OrdinalIgnoreCase))
            {
                options.AllowedHosts = [.. options.AllowedHosts, Host];
            }
        });
    }

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
    {
        next(application);
        var server = application.ApplicationServices.GetRequiredService<IServer>();
        if (server is TestServer || HasAddressOfTest)
        {
            return;
        }

        // UseKestrel(port) sets PreferHostingUrls.
        if (server.Features.Get<IServerAddressesFeature>() is { PreferHostingUrls: false, Addresses: { IsReadOnly: false } addresses })
        {
            var schemes = addresses.Select(address => address.Split(':')[0]).DefaultIfEmpty(Uri.UriSchemeHttp).Distinct().ToList();
            addresses.Clear();
            schemes.ForEach(scheme => addresses.Add($"{scheme}://{Host}:0"));
        }
    };

    /// <summary>Only the socket is moved, so that the application's own endpoints keep their ports, protocols and certificates.</summary>
    private void MoveToLoopback(SocketTransportOptions options)
    {
        var bind = options.CreateBoundListenSocket;
        options.CreateBoundListenSocket = endpoint => bind(
            endpoint is IPEndPoint address && !IPAddress.IsLoopback(address.Address) && !HasAddressOfTest
                ? new IPEndPoint(IPAddress.Loopback, address.Port)
                : endpoint);
    }
}
