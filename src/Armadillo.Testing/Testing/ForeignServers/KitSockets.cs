using System.ComponentModel;
using System.Net.Sockets;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Connects a kit to an existing server whose address tests may not use. See <see cref="InstanceSpec.IsBehindProxy"/>.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class KitSockets
{
    private static readonly AsyncLocal<bool> _isConnecting = new();

    internal static bool IsConnecting => _isConnecting.Value;

    /// <summary>Connects a client without the check for foreign servers.</summary>
    public static async Task ConnectAsync(TcpClient client, Uri server, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(server);
        _isConnecting.Value = true;
        await client.ConnectAsync(server.IdnHost, server.Port, cancellationToken).ConfigureAwait(false);
    }
}
