using System.Globalization;
using System.Net;
using System.Text.Json;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Standby;
using Armadillo.Testing.Tool.Errors;

namespace Armadillo.Testing.Tool.Managing;

/// <summary>Reaches the running topologies of the user through their pages.</summary>
internal static class RunningTopologies
{
    private static readonly HttpClient _http = new() { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>Returns the topology that a command applies to.</summary>
    /// <param name="name">Its name or pid; not needed when only one runs.</param>
    /// <exception cref="ToolException">None matches, or more than one; the message lists them.</exception>
    public static TopologyPageEntry Choose(string? name)
    {
        var all = TopologyPageEntry.List();
        var candidates = all.Where(page => Matches(page, name)).ToList();
        return candidates switch
        {
            [var topology] => topology,
            _ when all.Count == 0 && WarmEntry.List().Count > 0 =>
                throw new ToolException("Nothing is running except servers that wait for a test run. End them with: armadillo stop"),
            _ when all.Count == 0 => throw new ToolException("Nothing is running. To see what you can start: armadillo up --help"),
            [] => throw new ToolException($"No topology is named '{name}'. There are: {string.Join(", ", all.Select(page => page.Name))}."),
            _ => throw new ToolException($"Several topologies are running: {string.Join(", ", candidates.Select(page => $"{page.Name} (pid {page.Pid})"))}. Choose by name or pid with --topology."),
        };
    }

    /// <summary>Whether any has the name or pid.</summary>
    public static bool Exists(string? name) => TopologyPageEntry.List().Any(page => Matches(page, name));

    public static async Task<BundleData> ReadAsync(TopologyPageEntry page, CancellationToken cancellationToken) =>
        JsonSerializer.Deserialize(await SendAsync(page, HttpMethod.Get, "data", cancellationToken), BundleJson.Default.BundleData)!;

    /// <exception cref="ToolException">The page refused the request; the message says why.</exception>
    public static async Task<string> SendAsync(TopologyPageEntry page, HttpMethod method, string path, CancellationToken cancellationToken, HttpContent? content = null)
    {
        using var request = new HttpRequestMessage(method, new Uri(page.Address, path)) { Headers = { { "X-Token", page.Token } }, Content = content };
        using var response = await _http.SendAsync(request, cancellationToken);
        var text = await response.Content.ReadAsStringAsync(cancellationToken);
        return response.StatusCode == HttpStatusCode.OK ? text : throw new ToolException(text);
    }

    private static bool Matches(TopologyPageEntry page, string? name) => name is null || page.Name == name || page.Pid.ToString(CultureInfo.InvariantCulture) == name;
}
