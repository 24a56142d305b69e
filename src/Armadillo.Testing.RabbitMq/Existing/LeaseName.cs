using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Existing;

/// <summary>
/// The random name of a lease, which marks what it has created: in the description of its virtual hosts, and in a tag of its user. The
/// mark includes a hash of the object's name, so that it is not valid on a copy.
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
        api.TryCreateAsync(["vhosts", name], new() { ["description"] = name == LockHost ? Text : GetMark(name) }, cancellationToken);

    /// <summary>The user may manage its own virtual hosts, and nothing else.</summary>
    public Task<bool> TryCreateUserAsync(ManagementApi api, Login user, CancellationToken cancellationToken) => api.TryCreateAsync(
        ["users", user.User], new() { ["password"] = user.Password, ["tags"] = $"policymaker,{GetMark(user.User)}" }, cancellationToken);

    public static string DescribeDoubt(string kind, string name) =>
        $"the {kind} '{name}' stays as it is, because this library cannot prove that it created it";

    /// <summary>Lists the virtual hosts that tests use.</summary>
    public async Task<List<string>> ListVirtualHostsAsync(ManagementApi api, CancellationToken cancellationToken) =>
        [.. (await api.ListAsync(["vhosts"], cancellationToken).ConfigureAwait(false)).Where(HasMark).Select(GetName)];

    /// <summary>Whether the virtual host or user that has this name now is one that the lease has created.</summary>
    /// <param name="api">The server.</param>
    /// <param name="section"><c>vhosts</c> or <c>users</c>.</param>
    /// <param name="name">The name.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<bool> OwnsAsync(ManagementApi api, string section, string name, CancellationToken cancellationToken) =>
        await api.FindAsync([section, name], cancellationToken).ConfigureAwait(false) is { } item && HasMark(item);

    /// <summary>Deletes everything that has the mark. The lock goes last, so that the next run continues after an interruption.</summary>
    /// <returns>A note for each copy, which stays.</returns>
    public async Task<List<string>> DeleteAllAsync(ManagementApi api, CancellationToken cancellationToken)
    {
        var notes = new List<string>();
        foreach (var (section, kind) in new[] { ("vhosts", "virtual host"), ("users", "user") })
        {
            foreach (var item in await api.ListAsync([section], cancellationToken).ConfigureAwait(false))
            {
                var name = GetName(item);
                if (HasMark(item))
                {
                    await api.DeleteAsync([section, name], cancellationToken).ConfigureAwait(false);
                }
                else if (name != LockHost && GetMarks(item).Any(mark => mark.StartsWith(Text, StringComparison.Ordinal)))
                {
                    notes.Add(DescribeDoubt(kind, name));
                }
            }
        }

        await api.DeleteAsync(["vhosts", LockHost], cancellationToken).ConfigureAwait(false);
        return notes;
    }

    public static string Hash(string name) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 8);

    private static string GetName(JsonNode item) => (string)item["name"]!;

    /// <summary>Returns the description and the tags, which are a list, or before version 3.9 one text.</summary>
    private static IEnumerable<string> GetMarks(JsonNode item)
    {
        var tags = item["tags"] is JsonArray list ? list.Select(tag => $"{tag}") : $"{item["tags"]}".Split(',');
        return tags.Append(GetDescription(item) ?? "");
    }

    private static string? GetDescription(JsonNode virtualHost) =>
        virtualHost["description"] is JsonValue value && value.TryGetValue(out string? text) ? text : null;

    [GeneratedRegex("^armadillo-[0-9a-f]{16}$")]
    private static partial Regex Format();

    private string GetMark(string name) => $"{Text}-{Hash(name)}";

    private bool HasMark(JsonNode item) => GetMarks(item).Contains(GetMark(GetName(item)));
}
