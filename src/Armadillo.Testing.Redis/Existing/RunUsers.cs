using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Existing;

/// <summary>
/// The ACL users that test runs create on an existing server, so that their clients can be told from those of others. Each is a copy of
/// the user in the server's address. Its name ends with a checksum of its random part, which proves that this library chose it.
/// </summary>
internal static class RunUsers
{
    private const string Prefix = "armadillo-testing-";
    private const int PartLength = 12;

    public static bool Contains(string name) =>
        name.Length == Prefix.Length + (2 * PartLength) && name == AppendChecksum(name[..^PartLength]);

    /// <summary>Removes the users of killed test hosts, and creates one.</summary>
    /// <param name="server">The address that the spec gives.</param>
    /// <param name="connection">Keeps other runs from removing the user until a client has logged in as it.</param>
    /// <param name="cancellationToken">Cancels the commands.</param>
    /// <returns>The address with the new user; null when the server does not allow it.</returns>
    public static async Task<RedisAddress?> TryCreateAsync(
        RedisAddress server, RedisConnection connection, CancellationToken cancellationToken)
    {
        var name = AppendChecksum(Prefix + RandomNumberGenerator.GetHexString(PartLength, lowercase: true));

        // DELUSER only shows whether the user could be removed again.
        Command[] questions = [new("CLIENT", "SETNAME", name), new("ACL", "DELUSER", name), new("ACL", "LIST")];
        var replies = await connection.SendAsync(questions, cancellationToken).ConfigureAwait(false);
        if (replies is not [{ Error: null }, { Error: null }, { Items: { } lines }])
        {
            return null;
        }

        // Each line is "user NAME RULE RULE …", and has the hashes of the passwords.
        var rules = lines.Select(line => line.Text!.Split(' ')).ToDictionary(words => words[1], words => words[2..]);
        await RemoveAbandonedAsync(rules.Keys, connection, cancellationToken).ConfigureAwait(false);
        var creation = new Command(["ACL", "SETUSER", name, .. rules[server.User ?? ConnectedClient.DefaultUser]]);
        if (await connection.SendAsync([creation], cancellationToken).ConfigureAwait(false) is not [{ Error: null }])
        {
            return null;
        }

        // A user without a password accepts any, and many clients send no name without one.
        return server.WithLogin(name, server.Password ?? RandomNumberGenerator.GetHexString(32, lowercase: true));
    }

    /// <summary>Removes a user, which also closes the connections that the tests have left open.</summary>
    public static async Task RemoveAsync(RedisAddress server, string name)
    {
        using var connection = await RedisConnection.OpenAsync(server, CancellationToken.None).ConfigureAwait(false);
        await connection.ExecuteAsync(new Command("ACL", "DELUSER", name), CancellationToken.None).ConfigureAwait(false);
    }

    private static async Task RemoveAbandonedAsync(
        IEnumerable<string> users, RedisConnection connection, CancellationToken cancellationToken)
    {
        // The users were listed first: a run that begins meanwhile has named its connection before it has a user.
        var clients = await ConnectedClient.TryListAsync(connection, cancellationToken).ConfigureAwait(false);
        foreach (var user in users.Where(Contains))
        {
            if (clients?.Exists(client => client.User == user || client.Name == user) == false)
            {
                await connection.SendAsync([new Command("ACL", "DELUSER", user)], cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private static string AppendChecksum(string text) =>
        text + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..PartLength];
}
