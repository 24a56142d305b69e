using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Baselines;

/// <summary>Everything that a server has besides its keys. What its version lacks is empty.</summary>
internal sealed class ServerState
{
    private readonly Reply _replies;
    private readonly Dictionary<string, string> _settings;

    /// <summary>The rules of each user, as ACL LIST prints them.</summary>
    private readonly Dictionary<string, string> _users;

    /// <summary>The source code of each library of functions.</summary>
    private readonly List<byte[]> _libraries;

    private readonly List<string> _modules;
    private readonly List<string> _indexes;

    private ServerState(IReadOnlyList<Reply> replies)
    {
        _replies = new Reply(Items: replies);
        _settings = ToDictionary(replies[0]).ToDictionary(setting => setting.Key, setting => setting.Value.Text ?? "");

        // The rule "reset" adds this flag, which only states the default.
        _users = (replies[1].Items ?? []).Select(line => line.Text!.Replace(" sanitize-payload", "", StringComparison.Ordinal))
            .Select(line => line.Split(' ', 3)).ToDictionary(words => words[1], words => words[2]);
        _libraries = [.. (replies[2].Items ?? []).Select(library => ToDictionary(library)["library_code"].Bytes!)];
        _modules = [.. (replies[3].Items ?? []).Select(module => ToDictionary(module)["name"].Text!)];
        _indexes = [.. (replies[4].Items ?? []).Select(index => index.Text!)];
    }

    public bool HasIndexes => _indexes.Count > 0;

    /// <summary>One line for each thing. Passwords are only hashes. <see cref="ForgetReplicated"/> must come first.</summary>
    public HashSet<string> Lines => field ??=
    [
        .. _settings.Select(setting => $"setting {setting.Key} = {(IsSecret(setting.Key) ? Hash(setting.Value) : setting.Value)}"),
        .. _users.Select(user => $"user {user.Key} {string.Join(' ', user.Value.Split(' ').Order(StringComparer.Ordinal))}"),
        .. _libraries.Select(code => $"function library {Encoding.UTF8.GetString(code).ReplaceLineEndings(" ")}"),
        .. _modules.Select(name => $"module {name}"),
        .. _indexes.Select(name => $"search index {name}"),
    ];

    /// <summary>Reads the state. If the server responds exactly as it did for <paramref name="expected"/>, that is the result.</summary>
    public static async Task<ServerState> ReadAsync(RedisConnection connection, ServerState? expected, CancellationToken cancellationToken)
    {
        Command[] commands =
            [new("CONFIG", "GET", "*"), new("ACL", "LIST"), new("FUNCTION", "LIST", "WITHCODE"), new("MODULE", "LIST"), new("FT._LIST")];
        var replies = await connection.SendAsync(commands, cancellationToken).ConfigureAwait(false);
        replies = [.. replies.Select(reply =>
            reply.Error?.StartsWith("ERR unknown command", StringComparison.Ordinal) == true ? new Reply() : reply.EnsureSuccess())];
        return expected?._replies.HasContentOf(new Reply(Items: replies)) is true ? expected : new ServerState(replies);
    }

    /// <summary>Leaves out the functions and indexes, which a replica gets from its primary.</summary>
    public void ForgetReplicated()
    {
        _libraries.Clear();
        _indexes.Clear();
    }

    /// <summary>Returns the commands that turn the current settings, users and functions into these.</summary>
    public IEnumerable<Command> GetCommandsFrom(ServerState current)
    {
        foreach (var (name, value) in _settings.Where(setting => current._settings.GetValueOrDefault(setting.Key) != setting.Value))
        {
            yield return new Command("CONFIG", "SET", name, value);
        }

        foreach (var name in current._users.Keys.Except(_users.Keys))
        {
            yield return new Command("ACL", "DELUSER", name);
        }

        foreach (var (name, rules) in _users.Where(user => current._users.GetValueOrDefault(user.Key) != user.Value))
        {
            yield return new Command(["ACL", "SETUSER", name, "reset", .. rules.Split(' ')]);
        }

        if (!_libraries.Select(Convert.ToBase64String).ToHashSet().SetEquals(current._libraries.Select(Convert.ToBase64String)))
        {
            yield return new Command("MULTI");
            yield return new Command("FUNCTION", "FLUSH");
            foreach (var code in _libraries)
            {
                yield return new Command("FUNCTION", "LOAD", code);
            }

            yield return new Command("EXEC");
        }
    }

    /// <summary>Returns a line that only one of the two states has; null when they are the same.</summary>
    public string? FindDifference(ServerState other) => other == this
        ? null
        : other.Lines.FirstOrDefault(line => !Lines.Contains(line)) ?? Lines.FirstOrDefault(line => !other.Lines.Contains(line));

    private static Dictionary<string, Reply> ToDictionary(Reply reply) =>
        (reply.Items ?? []).Chunk(2).DistinctBy(pair => pair[0].Text).ToDictionary(pair => pair[0].Text!, pair => pair[1]);

    private static bool IsSecret(string setting) =>
        setting.EndsWith("pass", StringComparison.Ordinal) || setting.EndsWith("auth", StringComparison.Ordinal);

    private static string Hash(string text) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..8];
}
