using System.Globalization;
using Armadillo.Testing.Redis.Protocol;

namespace Armadillo.Testing.Redis.Baselines;

/// <summary>Ends the commands such as BLPOP that a test has left waiting, which would take what the next test writes.</summary>
/// <param name="isTestConnection">Whether a client port belongs to the tests; null when that is not known.</param>
internal sealed class BlockedClients(Func<int, bool?> isTestConnection)
{
    /// <summary>The addresses of the clients at the capture. They stand for applications.</summary>
    private HashSet<string> _captured = [];

    public async Task CaptureAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        var clients = await ConnectedClient.TryListAsync(connection, cancellationToken).ConfigureAwait(false) ?? [];
        _captured = [.. clients.Select(client => client.Address)];
    }

    /// <summary>Ends the commands as their timeout would. The connections stay open.</summary>
    /// <returns>How many there were.</returns>
    public async Task<int> EndAsync(RedisConnection connection, CancellationToken cancellationToken)
    {
        var clients = await ConnectedClient.TryListAsync(connection, cancellationToken).ConfigureAwait(false) ?? [];
        var ofTest = clients.FindAll(client => client.IsBlocked && IsOfTest(client));
        foreach (var client in ofTest)
        {
            var unblock = new Command("CLIENT", "UNBLOCK", client.Id.ToString(CultureInfo.InvariantCulture));
            await connection.SendAsync([unblock], cancellationToken).ConfigureAwait(false);
        }

        return ofTest.Count;
    }

    private bool IsOfTest(ConnectedClient client) => !_captured.Contains(client.Address) && isTestConnection(client.Port) == true;
}
