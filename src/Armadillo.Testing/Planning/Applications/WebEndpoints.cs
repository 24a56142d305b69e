using System.Globalization;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.Configuration;

namespace Armadillo.Testing.Applications;

/// <summary>Moves the addresses that the settings of a web application name to leased ports, so that several can run at once.</summary>
internal sealed class WebEndpoints
{
    /// <summary>Kestrel refuses these on an endpoint without TLS.</summary>
    private static readonly string[] _tlsSettings = ["Certificate", "Sni", "ClientCertificateMode", "SslProtocols"];

    /// <summary>The endpoints of Kestrel, the one for <see cref="Instance.HttpClient"/> first.</summary>
    private readonly List<IConfigurationSection> _endpoints;
    private readonly bool _hasUrls;

    public WebEndpoints(IConfiguration settings)
    {
        _hasUrls = settings["Urls"] is not null;
        var defaultProtocols = settings["Kestrel:EndpointDefaults:Protocols"];
        _endpoints = [.. settings.GetSection("Kestrel:Endpoints").GetChildren().OrderBy(NeedsTls).ThenBy(LacksHttp1).ThenBy(IsHttps)];

        bool LacksHttp1(IConfigurationSection endpoint) =>
            (endpoint["Protocols"] ?? defaultProtocols)?.Contains("Http1", StringComparison.OrdinalIgnoreCase) == false;
    }

    /// <summary>The main port, and one for each further endpoint, under its name in lower case.</summary>
    public IReadOnlyList<PortSpec> Ports => [PortSpec.Main, .. _endpoints.Skip(1).Select(endpoint => new PortSpec(GetPortName(endpoint)))];

    /// <summary>Scheme of the main port.</summary>
    public string Scheme => _endpoints.Count == 0 ? "http" : GetScheme(_endpoints[0]);

    public IEnumerable<KeyValuePair<string, string>> GetVariables(InstanceAllocation allocation)
    {
        yield return new("ASPNETCORE_URLS", Format("http", allocation.Port));
        yield return new("PORT", allocation.Port.ToString(CultureInfo.InvariantCulture));
        if (_hasUrls)
        {
            // Settings files override the variable with the prefix, but not this one.
            yield return new("URLS", Format("http", allocation.Port));
        }

        foreach (var (index, endpoint) in _endpoints.Index())
        {
            var port = index == 0 ? allocation.Port : allocation.GetPort(GetPortName(endpoint));
            yield return new($"Kestrel__Endpoints__{endpoint.Key}__Url", Format(GetScheme(endpoint), port));
        }
    }

    private static bool IsHttps(IConfigurationSection endpoint) =>
        endpoint["Url"]?.StartsWith("https:", StringComparison.OrdinalIgnoreCase) == true;

    private static bool NeedsTls(IConfigurationSection endpoint) => _tlsSettings.Any(name => endpoint.GetSection(name).Exists());

    /// <summary>Without a certificate of its own, an endpoint would need the developer certificate, which build servers lack.</summary>
    private static string GetScheme(IConfigurationSection endpoint) => NeedsTls(endpoint) ? "https" : "http";

    private static string GetPortName(IConfigurationSection endpoint) =>
        endpoint.Key.ToLowerInvariant() is var name && name == PortSpec.Main.Name ? $"{name}-endpoint" : name;

    private static string Format(string scheme, int port) => string.Create(CultureInfo.InvariantCulture, $"{scheme}://127.0.0.1:{port}");
}
