using System.Globalization;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Specs;

/// <summary>Reads <see cref="RedisSpec.ExistingServer"/>. No message repeats it, because it may contain a password.</summary>
internal static class ExistingAddress
{
    private const int DefaultPort = 6379;
    private const string NoTls = "asks for TLS, which this kit does not support.";
    private const string NoDatabase = "names a database; leave it out, because the kit chooses empty ones.";

    private const string Malformed = "must be redis://[user:password@]host:port with special characters percent-encoded, "
        + "or a connection string of StackExchange.Redis with one host.";

    /// <param name="text">A URL or a connection string.</param>
    /// <param name="specPassword">The password of the spec, for an address without one.</param>
    /// <exception cref="SpecException">It cannot be used.</exception>
    public static RedisAddress Parse(string text, string? specPassword)
    {
        var isUrl = text.Split(',')[0] is var first && first.Contains("://", StringComparison.Ordinal)
            && !first[..first.IndexOf("://", StringComparison.Ordinal)].Contains('=', StringComparison.Ordinal);
        var (endpoint, user, password, options) = isUrl ? ParseUrl(text.Trim()) : ParseConnectionString(text);
        if (password is not null && specPassword is not null && password != specPassword)
        {
            throw Refuse("has another password than the spec, and the kit does not change that of an existing server; leave one out.");
        }

        password ??= specPassword;
        return RedisAddress.FitsConnectionString(user) && RedisAddress.FitsConnectionString(password)
            ? new RedisAddress(endpoint, user, password, options)
            : throw Refuse($"has a user or password that cannot be used: {RedisAddress.PasswordRule}.");
    }

    private static (Uri Endpoint, string? User, string? Password, List<string> Options) ParseUrl(string text)
    {
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url is not { Host.Length: > 0, Query: "", Fragment: "" })
        {
            throw Refuse(Malformed);
        }

        if (url.Scheme is not ("redis" or "valkey"))
        {
            throw Refuse(url.Scheme is "rediss" or "valkeys" ? NoTls : Malformed);
        }

        if (url.AbsolutePath is not ("" or "/" or "/0"))
        {
            throw Refuse(url.AbsolutePath[1..].All(char.IsAsciiDigit) ? NoDatabase : Malformed);
        }

        // As for redis-cli, a single word is the password.
        var login = url.UserInfo.Split(':', 2).Select(part => part.Length == 0 ? null : Uri.UnescapeDataString(part)).ToList();
        return (GetEndpoint(url), login.Count == 2 ? login[0] : null, login[^1], []);
    }

    private static (Uri Endpoint, string? User, string? Password, List<string> Options) ParseConnectionString(string text)
    {
        var parts = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .ToLookup(part => part.Contains('=', StringComparison.Ordinal));
        if (parts[false].ToList() is not [var host] || !Uri.TryCreate($"redis://{host}", UriKind.Absolute, out var url)
            || url is not { Host.Length: > 0, UserInfo: "", PathAndQuery: "/", Fragment: "" })
        {
            throw Refuse(Malformed);
        }

        var (user, password, options) = ((string?)null, (string?)null, new List<string>());
        foreach (var option in parts[true])
        {
            var pair = option.Split('=', 2, StringSplitOptions.TrimEntries);
            var value = pair[1].Length == 0 ? null : pair[1];
            switch (pair[0].ToLowerInvariant())
            {
                case "user":
                    user = value;
                    break;
                case "password":
                    password = value;
                    break;
                case "ssl" when !"false".Equals(value, StringComparison.OrdinalIgnoreCase):
                    throw Refuse(NoTls);
                case "servicename":
                    throw Refuse("names a service of Sentinel; give the address of the primary.");
                case "defaultdatabase" when value is not (null or "0"):
                    throw Refuse(NoDatabase);
                case not "defaultdatabase":
                    options.Add(option);
                    break;
            }
        }

        return (GetEndpoint(url), user, password, options);
    }

    private static Uri GetEndpoint(Uri url) =>
        new(string.Create(CultureInfo.InvariantCulture, $"{RedisInstances.Scheme}://{url.Host}:{(url.Port < 0 ? DefaultPort : url.Port)}"));

    private static SpecException Refuse(string problem) => new("Redis", [$"ExistingServer {problem}"]);
}
