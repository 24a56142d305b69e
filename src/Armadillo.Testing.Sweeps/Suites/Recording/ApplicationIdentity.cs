using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Hosts;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>Tells which applications of a suite send the same while they are idle, so that only the first must be watched.</summary>
internal static class ApplicationIdentity
{
    /// <param name="names">The names of the application and of its servers.</param>
    /// <param name="services">Its services.</param>
    /// <param name="configuration">Its configuration; null for none.</param>
    public static string Of(IEnumerable<string> names, IServiceCollection services, IConfiguration? configuration)
    {
        var hosted = services.Where(service => service.ServiceType == typeof(IHostedService) && !service.IsKeyedService)
            .Select(service => service.ImplementationType?.FullName ?? service.ImplementationFactory?.Method.ToString());
        var switches = ConfigurationReads.ListAll(configuration).Where(MayControlWorker)
            .Select(setting => $"{setting.Key}={setting.Value}");
        var text = string.Join('\n', names.Concat(hosted).Concat(switches.Order(StringComparer.Ordinal)));
        return Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
    }

    /// <summary>A switch or an interval can turn a worker on. Addresses and names often differ in each test, and do not.</summary>
    private static bool MayControlWorker(KeyValuePair<string, string?> setting) =>
        !setting.Key.EndsWith("port", StringComparison.OrdinalIgnoreCase)
        && (bool.TryParse(setting.Value, out _) || TimeSpan.TryParse(setting.Value, CultureInfo.InvariantCulture, out _)
            || double.TryParse(setting.Value, CultureInfo.InvariantCulture, out _));
}
