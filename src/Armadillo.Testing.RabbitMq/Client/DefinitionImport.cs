using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Armadillo.Testing.RabbitMq.Protocol;

/// <summary>Imports the definitions of a spec. A server that loads them itself would start despite an item that it refuses.</summary>
internal static partial class DefinitionImport
{
    /// <summary>All lists, each after those that it needs.</summary>
    public static IReadOnlyList<string> Sections { get; } =
    [
        "users", "vhosts", "permissions", "topic_permissions", "global_parameters", "parameters", "policies", "queues", "exchanges",
        "bindings",
    ];

    /// <exception cref="InvalidOperationException">The server has refused an item.</exception>
    public static async Task RunAsync(ManagementApi api, JsonObject definitions, CancellationToken cancellationToken)
    {
        // The server would skip it without an error. A generated name is no loss, because that queue has ended with its client.
        var queues = (definitions["queues"] as JsonArray ?? []).Select(queue => $"{queue!["name"]}");
        if (queues.FirstOrDefault(ReservedName().IsMatch) is { } reserved)
        {
            throw new InvalidOperationException($"the queue '{reserved}' cannot be imported, because the prefix amq. is reserved.");
        }

        try
        {
            await api.PostAsync(api.GetScopedPath("definitions"), definitions, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            // The server's reason does not name the item.
            foreach (var section in Sections)
            {
                foreach (var item in definitions[section] as JsonArray ?? [])
                {
                    await ImportAloneAsync(api, section, item!, cancellationToken).ConfigureAwait(false);
                }
            }

            throw;
        }

        if (definitions["bindings"] is JsonArray { Count: > 0 } bindings)
        {
            await CheckBindingsAsync(api, bindings, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Version 3 skips a binding without an error if one of its ends is missing.</summary>
    private static async Task CheckBindingsAsync(ManagementApi api, JsonArray bindings, CancellationToken cancellationToken)
    {
        var imported = await api.ListAsync(api.GetScopedPath("bindings"), cancellationToken).ConfigureAwait(false);

        // No version imports a queue with a generated name, which has ended with its client anyway.
        var wanted = bindings.Where(binding => !$"{binding!["destination"]}".StartsWith("amq.gen-", StringComparison.Ordinal));
        if (wanted.Select(Describe).Except(imported.Select(Describe)).FirstOrDefault() is { } missing)
        {
            throw new InvalidOperationException($"the {missing} cannot be imported, because the definitions lack one of its ends.");
        }

        string Describe(JsonNode? binding) =>
            $"binding from '{binding!["source"]}' to '{binding["destination"]}' in virtual host '{api.Scope ?? $"{binding["vhost"]}"}'";
    }

    private static async Task ImportAloneAsync(ManagementApi api, string section, JsonNode item, CancellationToken cancellationToken)
    {
        try
        {
            var alone = new JsonObject { [section] = new JsonArray(item.DeepClone()) };
            await api.PostAsync(api.GetScopedPath("definitions"), alone, cancellationToken).ConfigureAwait(false);
        }
        catch (InvalidOperationException e)
        {
            var name = item["name"] ?? item["user"] ?? item["destination"];
            throw new InvalidOperationException(
                $"the item '{name}' among the {section} of the definitions cannot be imported. Correct it, or add the plugin that it "
                + $"needs to Plugins. {CharacterCodes().Replace(e.Message, Decode)}",
                e);
        }
    }

    private static string Decode(Match codes) => string.Concat(JsonNode.Parse(codes.Value)!.AsArray().Select(code => (char)(int)code!));

    [GeneratedRegex(@"^amq\.(?!gen-)")]
    private static partial Regex ReservedName();

    /// <summary>Version 3 writes the text of some reasons as a list of numbers.</summary>
    [GeneratedRegex(@"\[(?:[0-9]{2,3},){9,}[0-9]{2,3}\]")]
    private static partial Regex CharacterCodes();
}
