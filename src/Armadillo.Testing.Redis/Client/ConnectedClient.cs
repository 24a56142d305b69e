using System.Globalization;

namespace Armadillo.Testing.Redis.Protocol;

/// <summary>A line of the reply to CLIENT LIST.</summary>
/// <param name="Id">Grows with each connection that the server accepts.</param>
/// <param name="Address">Where the client connects from.</param>
/// <param name="Name">What the client calls itself; empty when it has not said.</param>
/// <param name="User">The user that it has logged in as.</param>
/// <param name="Database">The database that it has selected last.</param>
internal sealed record ConnectedClient(long Id, string Address, string Name, string User, int Database)
{
    public const string DefaultUser = "default";

    /// <summary>Whether it waits in a command such as BLPOP.</summary>
    public bool IsBlocked { get; private init; }

    /// <summary>The port that it connects from.</summary>
    public int Port => int.Parse(Address.AsSpan(Address.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);

    /// <returns>Null when the server does not allow the command.</returns>
    public static async Task<List<ConnectedClient>?> TryListAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        var reply = (await connection.SendAsync([new Command("CLIENT", "LIST")], cancellationToken).ConfigureAwait(false))[0];
        return reply.Text?.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(Parse).ToList();
    }

    public override string ToString() => Name.Length == 0 ? $"{Address}, user {User}" : $"{Name} at {Address}, user {User}";

    private static ConnectedClient Parse(string line)
    {
        var fields = new Dictionary<string, string>();
        foreach (var field in line.Split(' '))
        {
            if (field.Split('=', 2) is [var name, var value])
            {
                fields.TryAdd(name, value);
            }
        }

        return new ConnectedClient(
            long.Parse(fields["id"], CultureInfo.InvariantCulture),
            fields["addr"],
            fields.GetValueOrDefault("name", ""),
            fields.GetValueOrDefault("user", DefaultUser),
            int.Parse(fields["db"], CultureInfo.InvariantCulture))
        {
            IsBlocked = fields.GetValueOrDefault("flags", "").Contains('b', StringComparison.Ordinal),
        };
    }
}
