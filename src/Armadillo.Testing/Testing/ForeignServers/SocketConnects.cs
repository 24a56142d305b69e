using System.Diagnostics.Tracing;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Armadillo.Testing.ForeignServers;

/// <summary>Reports the address of each socket of the process before it connects, on the thread that connects.</summary>
/// <remarks>The startup hook compiles this file too.</remarks>
/// <param name="onConnecting">Gets null for an address that is neither one of IP nor a path. The runtime ignores its exceptions.</param>
internal sealed class SocketConnects(Action<HostAndPort?> onConnecting) : EventListener
{
    /// <summary>The event leaves out the first bytes of an address, which hold its family.</summary>
    private const int FamilyLength = 2;

    /// <summary>False if the project has turned the events of the runtime off, as <c>PublishAot</c> does.</summary>
    public static bool IsSupported => !AppContext.TryGetSwitch("System.Diagnostics.Tracing.EventSource.IsSupported", out var isOn) || isOn;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == "System.Net.Sockets")
        {
            EnableEvents(eventSource, EventLevel.Informational);
        }
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        if (eventData is { EventName: "ConnectStart", Payload: [string address, ..] })
        {
            onConnecting(Parse(address));
        }
    }

    /// <summary>Reads the only form in which the event has the address: <c>InterNetwork:16:{21,56,127,0,0,1,…}</c>.</summary>
    private static HostAndPort? Parse(string text)
    {
        if (text.Split(':') is not [var name and ("InterNetwork" or "InterNetworkV6" or "Unix"), _, var list])
        {
            return null;
        }

        var bytes = Array.ConvertAll(list.Trim('{', '}').Split(','), number => byte.Parse(number, CultureInfo.InvariantCulture));
        if (name == "Unix")
        {
            var path = new HostAndPort(Encoding.UTF8.GetString(bytes).TrimEnd('\0'), Port: null);
            return path.IsPath ? path : null;
        }

        var address = new SocketAddress(Enum.Parse<AddressFamily>(name), FamilyLength + bytes.Length);
        bytes.CopyTo(address.Buffer[FamilyLength..]);
        var endpoint = (IPEndPoint)new IPEndPoint(IPAddress.Any, 0).Create(address);
        var host = endpoint.Address.IsIPv4MappedToIPv6 ? endpoint.Address.MapToIPv4() : endpoint.Address;

        // A client tries several of these for localhost, and all of them lead to this machine.
        var isLocalhost = host.Equals(IPAddress.IPv6Loopback) || host.Equals(IPAddress.Any) || host.Equals(IPAddress.IPv6Any);
        return new HostAndPort($"{(isLocalhost ? IPAddress.Loopback : host)}", endpoint.Port);
    }
}
