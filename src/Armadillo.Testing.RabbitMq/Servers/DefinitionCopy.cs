using System.Text.Json.Nodes;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq;

/// <summary>Gives the virtual host of a test the definitions of the fixture's.</summary>
internal static class DefinitionCopy
{
    private static readonly string[] _sections = ["parameters", "policies", "queues", "exchanges", "bindings"];

    public static async Task RunAsync(ManagementApi api, string source, string target, CancellationToken cancellationToken)
    {
        var definitions = await api.GetAsync(["definitions", source], cancellationToken).ConfigureAwait(false);
        var copy = new JsonObject();
        foreach (var section in _sections)
        {
            var items = (definitions[section] as JsonArray ?? []).OfType<JsonObject>().Where(CanCopy).ToList();
            items.ForEach(item => item.Remove("vhost"));
            if (items.Count > 0)
            {
                copy[section] = new JsonArray([.. items.Select(item => item.DeepClone())]);
            }
        }

        if (copy.Count > 0)
        {
            await api.PostAsync(["definitions", target], copy, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Gives each user the same permissions in both virtual hosts.</summary>
    public static async Task CopyPermissionsAsync(ManagementApi api, string source, string target, CancellationToken cancellationToken)
    {
        var copy = new JsonObject
        {
            ["permissions"] = await ReadAsync("permissions").ConfigureAwait(false),
            ["topic_permissions"] = await ReadAsync("topic-permissions").ConfigureAwait(false),
        };
        await api.PostAsync(["definitions"], copy, cancellationToken).ConfigureAwait(false);

        async Task<JsonNode> ReadAsync(string kind)
        {
            var permissions = await api.GetAsync(["vhosts", source, kind], cancellationToken).ConfigureAwait(false);
            foreach (var permission in permissions.AsArray())
            {
                permission!["vhost"] = target;
            }

            return permissions;
        }
    }

    private static bool CanCopy(JsonObject item)
    {
        // Their addresses name other virtual hosts, whose messages the copy would move.
        if ((string?)item["component"] is "shovel" or "federation-upstream" or "federation-upstream-set")
        {
            return false;
        }

        // No client may declare a queue with a name that the server has generated.
        var name = (string?)(item["destination"] ?? item["name"]) ?? "";
        return !name.StartsWith("amq.gen-", StringComparison.Ordinal);
    }
}
