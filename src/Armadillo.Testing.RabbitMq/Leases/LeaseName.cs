using System.Security.Cryptography;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Leases;

/// <summary>
/// The random name of a lease, which marks what it has created: as the description of its virtual hosts, and as a tag of its user.
/// </summary>
internal sealed partial record LeaseName(string Text)
{
    /// <summary>The virtual host that shows whether the lease is in use. Tests do not see it.</summary>
    public string LockHost => $"{Text}-lock";

    public static LeaseName Create() => new($"armadillo-{RandomNumberGenerator.GetHexString(16, lowercase: true)}");

    /// <summary>Returns the lease of which a listed virtual host is the lock; null for any other.</summary>
    public static LeaseName? FromLockHost(JsonNode virtualHost) =>
        GetDescription(virtualHost) is { } text && Format().IsMatch(text) && (string?)virtualHost["name"] == new LeaseName(text).LockHost
            ? new LeaseName(text)
            : null;

    public Task<bool> TryCreateVirtualHostAsync(ManagementApi api, string name, CancellationToken cancellationToken) =>
        api.TryCreateAsync(["vhosts", name], new() { ["description"] = Text }, cancellationToken);

    /// <summary>The user may manage its own virtual hosts, and nothing else.</summary>
    public Task<bool> TryCreateUserAsync(ManagementApi api, Login user, CancellationToken cancellationToken) => api.TryCreateAsync(
        ["users", user.User], new() { ["password"] = user.Password, ["tags"] = $"policymaker,{Text}" }, cancellationToken);

    /// <summary>Lists the virtual hosts that tests use.</summary>
    public async Task<List<string>> ListVirtualHostsAsync(ManagementApi api, CancellationToken cancellationToken) =>
    [
        .. (await api.ListAsync(["vhosts"], cancellationToken).ConfigureAwait(false)).Where(host => GetDescription(host) == Text)
            .Select(host => (string)host["name"]!).Where(name => name != LockHost),
    ];

    /// <summary>Deletes everything that has the mark. The lock goes last, so that the next run continues after an interruption.</summary>
    public async Task DeleteAllAsync(ManagementApi api, CancellationToken cancellationToken)
    {
        foreach (var name in await ListVirtualHostsAsync(api, cancellationToken).ConfigureAwait(false))
        {
            await api.DeleteAsync(["vhosts", name], cancellationToken).ConfigureAwait(false);
        }

        foreach (var user in (await api.ListAsync(["users"], cancellationToken).ConfigureAwait(false)).Where(HasTag))
        {
            await api.DeleteAsync(["users", (string)user["name"]!], cancellationToken).ConfigureAwait(false);
        }

        await api.DeleteAsync(["vhosts", LockHost], cancellationToken).ConfigureAwait(false);
    }

    private static string? GetDescription(JsonNode virtualHost) =>
        virtualHost["description"] is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    [GeneratedRegex("^armadillo-[0-9a-f]{16}$")]
    private static partial Regex Format();

    /// <summary>The tags are a list, or before version 3.9 one text.</summary>
    private bool HasTag(JsonNode user) => user["tags"]?.ToJsonString().Contains(Text, StringComparison.Ordinal) == true;
}
