using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Armadillo.Testing.RabbitMq.Existing;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>The definitions of a spec, to which its user and its virtual host are added if they are missing.</summary>
internal sealed class StartupDefinitions(JsonObject content, RabbitMqSettings settings)
{
    private const int SaltLength = 4;

    /// <summary>The lists whose items belong to a virtual host, and that its own export has.</summary>
    private static readonly string[] _contentSections = ["parameters", "policies", "queues", "exchanges", "bindings"];

    private static readonly string[] _permissionSections = ["permissions", "topic_permissions"];

    /// <summary>The default user, unless the definitions have it with a password that the kit does not know.</summary>
    public string User => settings.User
        ?? (settings.Password is not null ? "guest" : GetUserNames().First(name => FindUser(content, name) is null));

    /// <summary>Null when the kit is free to make one.</summary>
    public string? Password => settings.Password ?? (string?)FindUser(content, User)?["password"];

    public string VirtualHost
    {
        get
        {
            var candidates = PermittedHosts.Count > 0 ? PermittedHosts.OfType<string>().ToList() : VirtualHosts;
            return settings.VirtualHost ?? (candidates is [var first, ..] && !candidates.Contains("/") ? first : "/");
        }
    }

    public IEnumerable<string> AllVirtualHosts => VirtualHosts.Union([VirtualHost]);

    /// <summary>The virtual host of each permission of the user; null stands for the default one.</summary>
    private List<string?> PermittedHosts =>
        [.. GetItems(content, "permissions").Where(item => (string?)item["user"] == User).Select(item => (string?)item["vhost"])];

    private List<string> VirtualHosts =>
    [
        .. GetItems(content, "vhosts").Select(item => (string?)item["name"])
            .Concat(GetItems(content, [.. _permissionSections, .. _contentSections]).Select(item => (string?)item["vhost"]))
            .OfType<string>().Distinct(),
    ];

    /// <summary>Returns the whole definitions. They never give a user more than the file does.</summary>
    public JsonObject Complete(string password)
    {
        var result = content.DeepClone().AsObject();
        var defaultHost = VirtualHost;
        foreach (var item in GetItems(result, [.. _permissionSections, .. _contentSections]))
        {
            item["vhost"] ??= defaultHost;
        }

        // The export of a test server has the administrator with an earlier password.
        FindUser(result, Login.Administrator)?.Parent!.AsArray().RemoveAll(user => (string?)user!["name"] == Login.Administrator);
        var isNewUser = FindUser(content, User) is null;
        if (isNewUser)
        {
            Add("users", new() { ["name"] = User, ["password"] = password, ["tags"] = string.Join(',', settings.UserTags) });
        }

        var needsPermissions = isNewUser && PermittedHosts.Count == 0;
        foreach (var name in AllVirtualHosts)
        {
            if (!GetItems(result, "vhosts").Any(item => (string?)item["name"] == name))
            {
                Add("vhosts", new() { ["name"] = name });
            }

            Permit(Login.Administrator, name, static _ => ".*");
            if (needsPermissions)
            {
                Permit(User, name, settings.GetPermission);
            }
        }

        return result;

        void Add(string section, JsonObject item) => (result[section] ??= new JsonArray()).AsArray().Add(item);

        void Permit(string user, string virtualHost, Func<string, string> getPattern) => Add("permissions", new()
        {
            ["user"] = user,
            ["vhost"] = virtualHost,
            ["configure"] = getPattern("configure"),
            ["write"] = getPattern("write"),
            ["read"] = getPattern("read"),
        });
    }

    /// <summary>Returns the definitions in the form that one virtual host imports, whatever its name.</summary>
    /// <exception cref="SpecException">They have more than that.</exception>
    public JsonObject ForOneVirtualHost()
    {
        var excess = DefinitionImport.Sections.Except([.. _contentSections, "vhosts"])
            .Where(section => GetItems(content, section).Any())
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

    /// <exception cref="SpecException">Tests could not log in as the user of the definitions.</exception>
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
