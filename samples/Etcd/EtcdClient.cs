using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;

namespace Etcd;

/// <summary>Reads and writes keys through the JSON gateway of one member.</summary>
internal static class EtcdClient
{
    /// <returns>Whether a majority has stored the value. That fails during an election.</returns>
    public static async Task<bool> TryPutAsync(this Instance member, string key, string value, CancellationToken cancellationToken)
    {
        var request = new { key = Encoding.UTF8.GetBytes(key), value = Encoding.UTF8.GetBytes(value) };
        using var response = await member.HttpClient.PostAsJsonAsync("/v3/kv/put", request, cancellationToken);
        return response.IsSuccessStatusCode;
    }

    /// <summary>Returns the value that the member has itself, without asking the others.</summary>
    public static async Task<string?> GetLocalAsync(this Instance member, string key, CancellationToken cancellationToken = default)
    {
        var request = new { key = Encoding.UTF8.GetBytes(key), serializable = true };
        using var response = await member.HttpClient.PostAsJsonAsync("/v3/kv/range", request, cancellationToken);
        var result = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonNode>(cancellationToken);
        return (string?)result?["kvs"]?[0]?["value"] is { } value ? Encoding.UTF8.GetString(Convert.FromBase64String(value)) : null;
    }
}
