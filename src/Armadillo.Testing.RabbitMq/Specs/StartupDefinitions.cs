using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.RabbitMq.Existing;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>
/// The definitions of a spec. A node that imports definitions creates no default user and no virtual host, so they are added here.
/// </summary>
internal sealed class StartupDefinitions(JsonObject content, RabbitMqSettings settings)
{
    private const string Administrator = "administrator";
    private const int SaltLength = 4;

    /// <summary>The lists whose items belong to a virtual host, and that its own export has.</summary>
    private static readonly string[] _contentSections = ["parameters", "policies", "queues", "exchanges", "bindings"];

    private static readonly string[] _permissionSections = ["permissions", "topic_permissions"];

    public static IReadOnlyList<string> Sections { get; } =
        ["users", "vhosts", "global_parameters", .. _permissionSections, .. _contentSections];

    /// <summary>The default user, unless the definitions have it with a password that the kit does not know.</summary>
    public string User => settings.User
        ?? (settings.Password is not null ? "guest" : GetUserNames().First(name => FindUser(content, name) is null));

    /// <summary>Null when the kit is free to make one.</summary>
    public string? Password => settings.Password ?? (string?)FindUser(content, User)?["password"];

    public string VirtualHost => settings.VirtualHost ?? (VirtualHosts is [var first, ..] && !VirtualHosts.Contains("/") ? first : "/");

    private List<string> VirtualHosts =>
    [
        .. GetItems(content, "vhosts").Select(item => (string?)item["name"])
            .Concat(GetItems(content, [.. _permissionSections, .. _contentSections]).Select(item => (string?)item["vhost"]))
            .OfType<string>().Distinct(),
    ];

    /// <summary>Returns the whole definitions, in which the kit's user is an administrator with access to every virtual host.</summary>
    public JsonObject Complete(string password)
    {
        var result = content.DeepClone().AsObject();
        var (userName, defaultHost) = (User, VirtualHost);
        foreach (var item in GetItems(result, [.. _permissionSections, .. _contentSections]))
        {
            item["vhost"] ??= defaultHost;
        }

        var user = FindUser(result, userName) ?? Add("users", new() { ["name"] = userName, ["password"] = password });
        var tags = user["tags"] is JsonArray list ? list.Select(tag => $"{tag}") : $"{user["tags"]}".Split(',');
        user["tags"] = string.Join(',', tags.Select(tag => tag.Trim()).Where(tag => tag.Length > 0).Union([Administrator]));
        foreach (var name in VirtualHosts.Union([defaultHost]))
        {
            if (!GetItems(result, "vhosts").Any(item => (string?)item["name"] == name))
            {
                Add("vhosts", new() { ["name"] = name });
            }

            if (!GetItems(result, "permissions").Any(item => (string?)item["vhost"] == name && (string?)item["user"] == userName))
            {
                Add(
                    "permissions",
                    new() { ["user"] = userName, ["vhost"] = name, ["configure"] = ".*", ["write"] = ".*", ["read"] = ".*" });
            }
        }

        return result;

        JsonNode Add(string section, JsonObject item)
        {
            (result[section] ??= new JsonArray()).AsArray().Add(item);
            return item;
        }
    }

    /// <summary>Returns the definitions in the form that one virtual host imports, whatever its name.</summary>
    /// <exception cref="SpecException">They have more than that.</exception>
    public JsonObject ForOneVirtualHost()
    {
        var excess = Sections.Except([.. _contentSections, "vhosts"]).Where(section => GetItems(content, section).Any())
            .Concat(VirtualHosts.Count > 1 ? ["several virtual hosts"] : []).ToList();
        if (excess.Count > 0)
        {
            throw new SpecException("RabbitMQ", [
                $"The definitions have {string.Join(", ", excess)}, which cannot apply to ExistingServer. "
                + "Use the export of a single virtual host."]);
        }

        var result = new JsonObject(_contentSections.Select(section =>
            KeyValuePair.Create<string, JsonNode?>(section, content[section]?.DeepClone() ?? new JsonArray())));
        foreach (var item in GetItems(result, _contentSections))
        {
            item.AsObject().Remove("vhost");
        }

        return result;
    }

    /// <inheritdoc cref="DefinitionLinks.ThrowIfRemote"/>
    public void CheckLinks() => DefinitionLinks.ThrowIfRemote(content);

    /// <exception cref="SpecException">The kit could not log in as the user of the definitions.</exception>
    public void CheckPassword()
    {
        if (FindUser(content, User) is { } user && (Password is null || !HasPassword(user, Password)))
        {
            throw new SpecException("RabbitMQ", [
                $"The definitions have the user '{User}' with {(Password is null ? "an unknown" : "another")} password. "
                + "Set Password to that one, or User to a name that they do not have."]);
        }
    }

    private static IEnumerable<string> GetUserNames() =>
        Enumerable.Range(2, short.MaxValue).Select(number => $"armadillo-{number}").Prepend("armadillo").Prepend("guest");

    private static IEnumerable<JsonNode> GetItems(JsonObject definitions, params IReadOnlyList<string> sections) =>
        sections.SelectMany(section => definitions[section] as JsonArray ?? []).OfType<JsonNode>();

    private static JsonNode? FindUser(JsonObject definitions, string name) =>
        GetItems(definitions, "users").LastOrDefault(user => (string?)user["name"] == name);

    /// <summary>A hash is a salt, followed by the digest of that salt and the password.</summary>
    private static bool HasPassword(JsonNode user, string password)
    {
        if ((string?)user["password_hash"] is not { } text)
        {
            return (string?)user["password"] == password;
        }

        var hash = new byte[text.Length];
        if (!Convert.TryFromBase64String(text, hash, out var length) || length <= SaltLength)
        {
            return false;
        }

        var algorithm = (length - SaltLength) switch
        {
            MD5.HashSizeInBytes => HashAlgorithmName.MD5,
            SHA512.HashSizeInBytes => HashAlgorithmName.SHA512,
            _ => HashAlgorithmName.SHA256,
        };
        byte[] salted = [.. hash[..SaltLength], .. Encoding.UTF8.GetBytes(password)];
        return CryptographicOperations.HashData(algorithm, salted).AsSpan().SequenceEqual(hash.AsSpan(SaltLength..length));
    }
}
