using System.Text.Json.Nodes;
using Armadillo.Testing.Kits;
using Armadillo.Testing.RabbitMq.Protocol;
using Armadillo.Testing.RabbitMq.Wire;

namespace Armadillo.Testing.RabbitMq.Baselines;

/// <summary>One object among the definitions.</summary>
/// <param name="Section">The list that has it, for example <c>queues</c>.</param>
/// <param name="Json">Its properties.</param>
internal sealed record Definition(string Section, JsonNode Json)
{
    /// <summary>All its properties in a fixed order.</summary>
    public string Text { get; } = $"{Section} {Sort(Json)!.ToJsonString()}";

    /// <summary>The queue that it is, or that a binding leads to; null for other objects.</summary>
    public Address? Queue => Section == "queues" ? GetAddress("name") : GetDestination("queue");

    /// <summary>The exchange that it is, or that a binding leads to; null for other objects.</summary>
    public Address? Exchange => Section == "exchanges" ? GetAddress("name") : GetDestination("exchange");

    /// <summary>The exchange at which a binding begins; null for other objects.</summary>
    public Address? Source => Section == "bindings" ? GetAddress("source") : null;

    /// <summary>Its path in the HTTP API; null for a kind of object that this library does not know.</summary>
    public IReadOnlyList<string>? Path => Section switch
    {
        "vhosts" or "users" => [Section, this["name"]],
        "queues" or "exchanges" or "policies" => [Section, this["vhost"], this["name"]],
        "permissions" => [Section, this["vhost"], this["user"]],
        "topic_permissions" => ["topic-permissions", this["vhost"], this["user"], this["exchange"]],
        "parameters" => [Section, this["component"], this["vhost"], this["name"]],
        "global_parameters" => ["global-parameters", this["name"]],
        "bindings" => [Section, this["vhost"], "e", this["source"], Queue is null ? "e" : "q", this["destination"], this["properties_key"]],
        _ => null,
    };

    /// <summary>The name of the queue or exchange that it is, or the names of the two ends of a binding.</summary>
    public string[] Names => [.. new[] { Source, Queue, Exchange }.OfType<Address>().Select(address => address.Name)];

    /// <summary>The name that a link reports for the declaration of this queue or binding; null for other objects.</summary>
    public string? DeclaredName => Section switch
    {
        "queues" => DeclaredObjects.Queue(this["vhost"], this["name"]),
        "bindings" =>
            DeclaredObjects.Binding(this["vhost"], this["destination_type"], this["destination"], this["source"], this["routing_key"]),
        _ => null,
    };

    public string this[string property] => (string)Json[property]!;

    public bool IsExcluded(ResetExclusions exclusions) => exclusions.Contains(Names);

    /// <summary>Names a queue, an exchange or a binding for the output of a test.</summary>
    public string Describe() => $"{Section.TrimEnd('s')} {string.Join(" to ", Names)}";

    /// <summary>Leaves out the properties, among which are passwords.</summary>
    public override string ToString() => string.Join(' ', Path ?? [Section]);

    private static JsonNode? Sort(JsonNode? node) => node is JsonObject properties
        ? new JsonObject(properties.OrderBy(property => property.Key, StringComparer.Ordinal)
            .Select(property => KeyValuePair.Create(property.Key, Sort(property.Value))))
        : node?.DeepClone();

    private Address GetAddress(string property) => new(this["vhost"], this[property]);

    private Address? GetDestination(string type) =>
        Section == "bindings" && this["destination_type"] == type ? GetAddress("destination") : null;
}

/// <summary>RabbitMQ's definitions: users, virtual hosts, permissions, policies, parameters, exchanges, queues and bindings.</summary>
internal static class Definitions
{
    /// <summary>Returns what the server exports. That has neither exclusive queues nor their bindings.</summary>
    public static async Task<List<Definition>> ExportAsync(ManagementApi api, CancellationToken cancellationToken) =>
    [
        .. from section in (await api.GetAsync(api.GetScopedPath("definitions"), cancellationToken).ConfigureAwait(false)).AsObject()
           where section.Value is JsonArray
           from item in section.Value!.AsArray()

           // It is made anew with the data directory, and cannot be imported.
           where section.Key != "global_parameters" || (string?)item!["name"] != "internal_cluster_id"
           select new Definition(section.Key, AddScope(item!, api)),
    ];

    /// <summary>Returns the export with all bindings, each with the key by which it can be deleted.</summary>
    public static async Task<List<Definition>> ReadAsync(ManagementApi api, CancellationToken cancellationToken)
    {
        var exported = await ExportAsync(api, cancellationToken).ConfigureAwait(false);
        var bindings = await api.ListAsync(api.GetScopedPath("bindings"), cancellationToken).ConfigureAwait(false);
        return
        [
            .. exported.Where(definition => definition.Section != "bindings"),

            // Each queue is bound to the default exchange.
            .. bindings.Select(binding => new Definition("bindings", binding)).Where(binding => binding["source"].Length > 0),
        ];
    }

    /// <summary>Returns those that the other list does not have, or has with other properties.</summary>
    public static List<Definition> Without(this IEnumerable<Definition> definitions, IEnumerable<Definition> others) =>
        [.. definitions.ExceptBy(others.Select(other => other.Text), definition => definition.Text)];

    /// <summary>Creates objects, or overwrites their properties.</summary>
    public static Task ImportAsync(ManagementApi api, IEnumerable<Definition> definitions, CancellationToken cancellationToken)
    {
        var sections = definitions.GroupBy(definition => definition.Section).Select(section =>
            KeyValuePair.Create<string, JsonNode?>(section.Key, new JsonArray([.. section.Select(item => item.Json.DeepClone())])));
        return api.PostAsync(api.GetScopedPath("definitions"), new JsonObject(sections), cancellationToken);
    }

    /// <summary>The export of one virtual host leaves out its name.</summary>
    private static JsonNode AddScope(JsonNode item, ManagementApi api)
    {
        if (api.Scope is not null)
        {
            item["vhost"] = api.Scope;
        }

        return item;
    }
}
