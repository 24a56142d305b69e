using System.Globalization;
using System.Text.Json.Nodes;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Requirements;

/// <summary>Build information of a server (GET /_api/version?details=true).</summary>
internal sealed record ServerBuild(string ServerDescription, string VersionText, JsonObject Details)
{
    public Version Version => ParseVersion(VersionText);

    /// <summary>Returns whether the build details report a feature as "true".</summary>
    public bool HasFeature(string feature) => Details[feature]?.ToString() == "true";

    /// <summary>Returns the build of each ArangoDB topology, as reported by its first running server.</summary>
    public static async Task<IReadOnlyList<ServerBuild>> GetAllAsync(
        RequirementContext context, RequirementAttribute requirement, CancellationToken cancellationToken)
    {
        var builds = new List<ServerBuild>();
        foreach (var topology in RequiredServers.Find(context, requirement))
        {
            var server = topology.Servers.FirstOrDefault(s => s.State == InstanceState.Running)
                ?? throw new ArangoRequestException($"No server of topology '{topology.Topology.Name}' runs.");
            var response = await server.GetAsync("/_api/version?details=true", cancellationToken).ConfigureAwait(false);
            builds.Add(new ServerBuild(topology.Topology.ServerDescription, response["version"]?.ToString() ?? "", response["details"] as JsonObject ?? []));
        }

        return builds;
    }

    /// <summary>Parses the leading numbers: <c>3.12.5-devel</c> is 3.12.5. The fourth is that of a hot fix, for example in <c>3.12.9.4</c> and <c>3.12.9-4</c>.</summary>
    public static Version ParseVersion(string text)
    {
        var numbers = text.Split('.', '-', '~', '+').TakeWhile(part => part.Length > 0 && part.All(char.IsAsciiDigit)).Select(part => int.Parse(part, CultureInfo.InvariantCulture)).ToArray();
        return new Version(numbers.ElementAtOrDefault(0), numbers.ElementAtOrDefault(1), numbers.ElementAtOrDefault(2), numbers.ElementAtOrDefault(3));
    }
}
