using System.Net;
using System.Net.NetworkInformation;

namespace Armadillo.Testing.Network;

/// <summary>Finds the address at which other machines reach a server of this one.</summary>
internal static class MachineAddress
{
    /// <summary>Returns the listen address itself, unless it stands for all interfaces.</summary>
    public static string Find(string listenAddress) => IPAddress.Parse(listenAddress) is var address
        && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any))
            ? Choose(address, ListAddresses()).ToString()
            : listenAddress;

    /// <summary>Prefers an interface with a gateway to those of container bridges. Without a network, only loopback remains.</summary>
    internal static IPAddress Choose(IPAddress any, IEnumerable<(IPAddress Address, bool HasGateway)> candidates) => candidates
        .Where(candidate => candidate.Address.AddressFamily == any.AddressFamily && !IPAddress.IsLoopback(candidate.Address))
        .Where(candidate => !candidate.Address.IsIPv6LinkLocal && candidate.Address.GetAddressBytes() is not [169, 254, _, _])
        .OrderByDescending(candidate => candidate.HasGateway)
        .Select(candidate => candidate.Address)
        .FirstOrDefault(any.Equals(IPAddress.Any) ? IPAddress.Loopback : IPAddress.IPv6Loopback);

    private static IEnumerable<(IPAddress Address, bool HasGateway)> ListAddresses() =>
        from adapter in NetworkInterface.GetAllNetworkInterfaces()
        where adapter.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
        let properties = adapter.GetIPProperties()
        from unicast in properties.UnicastAddresses
        select (unicast.Address, properties.GatewayAddresses.Any(gateway => gateway.Address.GetAddressBytes().Any(part => part != 0)));
}
