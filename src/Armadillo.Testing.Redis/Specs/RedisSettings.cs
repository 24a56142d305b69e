using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Specs;

/// <summary>Checks the settings and the password of a spec, and formats them as lines of <c>redis.conf</c>.</summary>
internal sealed class RedisSettings(RedisSpec spec)
{
    private static readonly string[] _reserved = ["port", "bind", "dir", "daemonize"];

    /// <summary>The password, however the spec gives it; null for none.</summary>
    public string? Password => Passwords.FirstOrDefault();

    /// <summary>Whether the spec turns the login off. An empty password does that too, as in Redis itself.</summary>
    public bool IsLoginOff => !spec.Authentication || (Password is null && MentionsPassword);

    public string? PrimaryPassword => Find("masterauth");

    /// <summary>Empty for the standard output.</summary>
    public string LogFile => Find("logfile")?.Trim().Trim('"', '\'') ?? "";

    public string? IncludedFile => Find("include")?.Trim().Trim('"', '\'');

    /// <summary>The lines that may stay in a kept directory.</summary>
    public string PublicLines => Format(Others.Where(setting => !IsSecret(setting.Key)));

    public string SecretLines => Format(Others.Where(setting => IsSecret(setting.Key)));

    public string[] AllLines => Format(Others).Split('\n');

    private bool MentionsPassword => spec.Password is not null || All.Any(setting => setting.Key == "requirepass")
        || spec.Arguments.Contains("--requirepass", StringComparer.OrdinalIgnoreCase);

    private List<string> Passwords =>
    [
        .. new[] { spec.Password, Find("requirepass"), ServerArguments.RemovePassword([.. spec.Arguments], "--requirepass") }
            .OfType<string>().Where(password => password.Length > 0).Distinct(),
    ];

    private IEnumerable<KeyValuePair<string, string>> All =>
        spec.Settings.Select(setting => KeyValuePair.Create(setting.Key.ToLowerInvariant(), setting.Value));

    private IEnumerable<KeyValuePair<string, string>> Others =>
        All.Where(setting => setting.Key is not ("requirepass" or "masterauth" or "include" or "logfile"));

    public IEnumerable<string> FindProblems()
    {
        if (Passwords.Count > 1)
        {
            yield return "Password, the setting 'requirepass' and the argument --requirepass give different passwords; keep only one.";
        }

        if (!spec.Authentication && Password is not null)
        {
            yield return "A password needs Authentication; leave one of them out.";
        }

        // Not the argument, with which such a password has always been accepted for clients that use the URL.
        if (!RedisAddress.FitsConnectionString(spec.Password) || !RedisAddress.FitsConnectionString(Find("requirepass")))
        {
            yield return $"Password cannot be used: {RedisAddress.PasswordRule}.";
        }

        foreach (var (name, value) in All)
        {
            if (name.Length == 0 || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '.') || name[0] == '-')
            {
                // What follows a space may be a password.
                yield return $"Setting '{name.Split(' ')[0]}' is not a valid name; use only the directive, such as maxmemory-policy.";
            }
            else if (_reserved.Contains(name))
            {
                yield return $"Setting '{name}' is set by this library; leave it out.";
            }
            else if (name is "replicaof" or "slaveof")
            {
                yield return $"Setting '{name}' cannot know the port of the primary; use ReplicaOf.";
            }
            else if (value.AsSpan().ContainsAny('\n', '\r', '\0'))
            {
                yield return $"Setting '{name}' has more than one line; use Arguments to repeat a directive.";
            }
        }

        if (spec.ExistingServer is not null)
        {
            foreach (var name in FindServerChanges())
            {
                yield return $"{name} cannot apply to ExistingServer, whose configuration the kit never changes; leave one of them out.";
            }
        }
    }

    private static bool IsSecret(string name) =>
        name is "user" or "rename-command" || name.EndsWith("pass", StringComparison.Ordinal)
        || name.EndsWith("auth", StringComparison.Ordinal);

    private static string Format(IEnumerable<KeyValuePair<string, string>> settings) =>
        string.Concat(settings.Select(setting => $"{setting.Key} {(string.IsNullOrWhiteSpace(setting.Value) ? "\"\"" : setting.Value)}\n"));

    private IEnumerable<string> FindServerChanges()
    {
        List<string> arguments = [.. spec.Arguments];
        ServerArguments.RemovePassword(arguments, "--requirepass");
        return All.Where(setting => setting.Key != "requirepass").Select(setting => $"Setting '{setting.Key.Split(' ')[0]}'")
            .Concat(arguments.Count > 0 ? [nameof(spec.Arguments)] : [])
            .Concat(spec.ReplicaOf is not null ? [nameof(spec.ReplicaOf)] : []);
    }

    private string? Find(string name) => All.LastOrDefault(setting => setting.Key == name && setting.Value.Length > 0).Value;
}
