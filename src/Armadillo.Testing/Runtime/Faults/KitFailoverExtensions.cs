using System.ComponentModel;
using Armadillo.Testing.Faults;
using Armadillo.Testing.Links;

namespace Armadillo.Testing.Kits;

/// <summary>What a kit needs from the links for a failover behind one address.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class KitFailoverExtensions
{
    /// <summary>
    /// Leads new connections to the first port of a server, from tests and from instances, to another instance. Open connections stay where
    /// they are. After the test, the address returns to the server, and the connections that were led elsewhere are reset.
    /// </summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="server">The server whose address moves.</param>
    /// <param name="promoteAsync">Changes the roles, and returns the successor. It is called only if the server has a link.</param>
    /// <exception cref="InvalidOperationException">The topology is shared or has no links, or the address has moved already.</exception>
    /// <exception cref="IneffectiveFaultException">An instance reaches the server without its link.</exception>
    public static Task MoveAddressAsync(this IFaults faults, Instance server, Func<Task<Instance>> promoteAsync)
    {
        ArgumentNullException.ThrowIfNull(server);
        ArgumentNullException.ThrowIfNull(promoteAsync);
        return TopologyFaults.From(faults).MoveAddressAsync(server, promoteAsync);
    }

    /// <summary>
    /// Kills a server so that its clients see only the end of their connections. After a plain kill, a child process may or may not have
    /// time to send them an error.
    /// </summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="server">The server, which must have a link.</param>
    public static async Task KillSilentlyAsync(this IFaults faults, Instance server)
    {
        ArgumentNullException.ThrowIfNull(server);
        var request = LinkFaultRequest.Of(server.Connections.Open().Responses(), "drop", "during a kill", static () => new MuteEffect());
        request = request with { IsFailover = true };
        (await TopologyFaults.From(faults).ApplyAsync(request, CancellationToken.None).ConfigureAwait(false)).AllowNoEffect();
        await server.KillAsync().ConfigureAwait(false);
    }

    /// <summary>Returns whether an active fault may disturb the connections from an instance to the first port of a server.</summary>
    /// <param name="faults">The faults of the topology.</param>
    /// <param name="caller">The instance that opens the connections, for example a replica.</param>
    /// <param name="server">The server.</param>
    public static bool DisturbsLink(this IFaults faults, Instance caller, Instance server)
    {
        ArgumentNullException.ThrowIfNull(caller);
        ArgumentNullException.ThrowIfNull(server);
        return TopologyFaults.From(faults).DisturbsLink(caller, server);
    }
}
