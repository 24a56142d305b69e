using System.Globalization;

namespace Armadillo.Testing.Redis.Protocol;

/// <summary>The fields of a reply to INFO.</summary>
internal sealed class ServerInfo(Reply reply)
{
    private const string CommandPrefix = "cmdstat_";

    private readonly Dictionary<string, string> _fields = Parse(reply.EnsureSuccess().Text);

    public static Command Request { get; } = new("INFO", "all");

    /// <summary>The databases that have keys, each with a text such as <c>keys=2,expires=0,avg_ttl=0</c>.</summary>
    /// <remarks>Redis 8 also has fields such as <c>db0_distrib_strings_sizes</c>.</remarks>
    public IEnumerable<(int Number, string Summary)> Databases =>
        from entry in _fields
        where entry.Key is ['d', 'b', _, ..] && entry.Key[2..].All(char.IsAsciiDigit)
        select (int.Parse(entry.Key.AsSpan(2), CultureInfo.InvariantCulture), entry.Value);

    /// <summary>The databases that have keys, each as a text such as <c>0:keys=2</c>.</summary>
    public IEnumerable<string> KeyCounts => Databases.Select(database => $"{database.Number}:{database.Summary.Split(',')[0]}");

    /// <summary>The commands that were called since the start, in lower case.</summary>
    public IEnumerable<string> CalledCommands =>
        _fields.Keys.Where(name => name.StartsWith(CommandPrefix, StringComparison.Ordinal)).Select(name => name[CommandPrefix.Length..]);

    /// <summary>A field; null when this version of the server does not have it.</summary>
    public string? this[string name] => _fields.GetValueOrDefault(name);

    public static async Task<ServerInfo> ReadAsync(RedisConnection connection, CancellationToken cancellationToken) =>
        new(await connection.ExecuteAsync(Request, cancellationToken).ConfigureAwait(false));

    /// <summary>Returns a text that changes with each call of a command.</summary>
    public string? GetCalls(string command) => this[CommandPrefix + command]?.Split(',')[0];

    private static Dictionary<string, string> Parse(ReadOnlySpan<char> text)
    {
        var fields = new Dictionary<string, string>(capacity: 256);
        foreach (var range in text.Split("\r\n"))
        {
            var line = text[range];
            if (line.IndexOf(':') is >= 0 and var colon)
            {
                fields.TryAdd(line[..colon].ToString(), line[(colon + 1)..].ToString());
            }
        }

        return fields;
    }
}
