using System.Globalization;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Plans;

/// <summary>Finds out what a server offers to tests and other servers: its address, and what the kit adds.</summary>
internal static class ServerAccess
{
    /// <param name="plan">The plan of the server.</param>
    /// <param name="endpoint">Where the reader of the values reaches it.</param>
    /// <param name="ports">Its ports from there.</param>
    /// <param name="context">What the kit gets.</param>
    public static IReadOnlyDictionary<string, string> Describe(
        InstancePlan plan, Uri? endpoint, IReadOnlyList<KeyValuePair<string, int>> ports, PlanContext context)
    {
        var values = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        if (endpoint is not null)
        {
            values["host"] = endpoint.Host;
            values["port"] = endpoint.Port.ToString(CultureInfo.InvariantCulture);
            values["address"] = endpoint.Authority;

            // Nobody knows what the server speaks; of those that clients address by a URL, nearly all speak HTTP.
            var url = endpoint.Scheme == "tcp" ? new UriBuilder(endpoint) { Scheme = "http" }.Uri : endpoint;
            values["url"] = url.ToString().TrimEnd('/');
            if (plan.Spec.IsLaunched && context.Self.AdvertisedAddress != context.Self.Address)
            {
                var advertised = new UriBuilder(values["url"]) { Host = context.Self.AdvertisedAddress }.Uri;
                values["advertisedAddress"] = advertised.Authority;
                values["advertisedUrl"] = advertised.ToString().TrimEnd('/');
            }
        }

        var self = context.Self with { Ports = ports, PeerPorts = ports, ClientPorts = ports };
        var offered = plan.Spec.Access(context with { Self = self }).Concat(plan.Lease?.Access.AsEnumerable() ?? []);
        foreach (var (name, value) in offered)
        {
            values[name] = value;
        }

        return values;
    }
}
