using System.Text;
using Armadillo.Testing.RabbitMq.Protocol;

namespace Armadillo.Testing.RabbitMq.Specs;

/// <summary>What a spec asks for, whether by a property or by a line of <c>rabbitmq.conf</c>. Null where it does not choose.</summary>
internal sealed class RabbitMqSettings(RabbitMqSpec spec)
{
    private const string UserKey = "default_user";
    private const string PasswordKey = "default_pass";
    private const string VirtualHostKey = "default_vhost";
    private const string TagPrefix = "default_user_tags.";
    private const string PermissionPrefix = "default_permissions.";
    private const string BackendKey = "definitions.import_backend";
    private const int MaxNameLength = 255;

    private static readonly string[] _pathKeys = ["load_definitions", "definitions.local.path", "management.load_definitions"];

    public string? User => spec.User ?? Find(UserKey);

    public string? Password => spec.Password ?? Find(PasswordKey);

    public string? VirtualHost => spec.VirtualHost ?? Find(VirtualHostKey);

    /// <summary>The full path of the definitions on this machine.</summary>
    public string? DefinitionsPath => DefinitionsPaths.FirstOrDefault();

    /// <summary>The tags of a user that the definitions do not have.</summary>
    public IEnumerable<string> UserTags => Lines.Select(GetKey).Where(key => key.StartsWith(TagPrefix, StringComparison.Ordinal))
        .Select(key => key[TagPrefix.Length..]).Union(["administrator"]).Where(tag => Find(TagPrefix + tag) != "false");

    /// <summary>The lines that go to the server as they are. The kit applies the others itself.</summary>
    public IEnumerable<string> OtherLines => Lines.Where(line => !IsAboutDefinitions(GetKey(line)) && !IsAboutUser(GetKey(line)));

    private IEnumerable<string> Lines => spec.Settings.SelectMany(text => text.ReplaceLineEndings("\n").Split('\n'))
        .Where(line => line.Trim() is not ([] or ['#', ..]));

    private List<string> DefinitionsPaths =>
    [
        .. _pathKeys.Select(Find).Prepend(spec.DefinitionsFile).OfType<string>()
            .Select(path => Path.GetFullPath(path.Replace('\\', '/'), AppContext.BaseDirectory)).Distinct(),
    ];

    /// <summary>Returns the pattern for <c>configure</c>, <c>write</c> or <c>read</c> where the definitions have none.</summary>
    public string GetPermission(string kind) => Find(PermissionPrefix + kind) ?? ".*";

    public IEnumerable<string> FindProblems()
    {
        (string Property, string? Value, string Key)[] logins =
        [
            (nameof(spec.User), spec.User, UserKey),
            (nameof(spec.Password), spec.Password, PasswordKey),
            (nameof(spec.VirtualHost), spec.VirtualHost, VirtualHostKey),
        ];
        foreach (var (property, value, key) in logins)
        {
            var text = value ?? Find(key);
            if (value is not null && Find(key) is { } other && other != value)
            {
                yield return $"{property} and the setting '{key}' differ; keep only one.";
            }
            else if (text is "" || text?.Contains('\0', StringComparison.Ordinal) == true)
            {
                yield return $"{property} is empty or contains a null character, which AMQP cannot carry.";
            }
            else if (key != PasswordKey && text is not null && (text is "." or ".." || Encoding.UTF8.GetByteCount(text) > MaxNameLength))
            {
                yield return $"{property} is '{text}'; it must have at most {MaxNameLength} bytes, and be neither '.' nor '..'.";
            }
        }

        if (User?.Contains(':', StringComparison.Ordinal) == true)
        {
            yield return "User contains a colon, which the login of the management API cannot carry.";
        }

        if (User == Login.Administrator)
        {
            yield return $"User is '{User}', which is the name of the kit's own administrator.";
        }

        foreach (var problem in FindDefinitionsProblems().Concat(PluginSet.FindProblems(spec.Plugins)))
        {
            yield return problem;
        }

        if (spec.ExistingServer is not null)
        {
            foreach (var line in OtherLines)
            {
                yield return $"Setting '{GetKey(line).Split(' ')[0]}' cannot apply to ExistingServer, whose configuration the kit never "
                    + "changes; leave one of them out.";
            }
        }
    }

    private static string GetKey(string line) => line.Split('=')[0].Trim();

    private static bool IsAboutDefinitions(string key) =>
        _pathKeys.Contains(key) || key.StartsWith("definitions.", StringComparison.Ordinal);

    private bool IsAboutUser(string key)
    {
        if (key.StartsWith(TagPrefix, StringComparison.Ordinal) || key.StartsWith(PermissionPrefix, StringComparison.Ordinal))
        {
            return spec.ExistingServer is null;
        }

        return key is UserKey or PasswordKey or VirtualHostKey;
    }

    private IEnumerable<string> FindDefinitionsProblems()
    {
        if (Find(BackendKey) is not (null or "local_filesystem" or "local"))
        {
            yield return $"Setting '{BackendKey}' would let the server fetch definitions. Save them in a file, and set DefinitionsFile.";
        }
        else if (DefinitionsPaths.Count > 1)
        {
            yield return "DefinitionsFile and the settings name different definitions; keep only one.";
        }
        else if (DefinitionsPath is { } path && DefinitionFiles.Find(path).Count == 0)
        {
            yield return $"There are no definitions at '{path}'. A relative path starts at the directory of the test assembly; "
                + "let the build copy the file there.";
        }
    }

    /// <summary>As the server reads it: a value ends at a comment, unless it is in single quotes.</summary>
    private string? Find(string key) => Lines.Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
        .LastOrDefault(parts => parts.Length == 2 && parts[0] == key)?[1] switch
    {
        null => null,
        ['\'', .. var quoted, '\''] => quoted,
        var value => value.Split('#')[0].Trim(),
    };
}
