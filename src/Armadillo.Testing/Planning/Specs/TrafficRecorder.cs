using System.Globalization;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Specs;

/// <summary>Describes the program that records the network traffic of servers.</summary>
internal static class TrafficRecorder
{
    public const string Role = "traffic";

    /// <param name="name">Name of the instance.</param>
    /// <param name="getPorts">Returns the ports to record.</param>
    public static InstanceSpec Create(string name, Func<PlanContext, IEnumerable<int>> getPorts) => new()
    {
        Name = name,
        Role = Role,
        Program = "tcpdump",
        Ports = [],
        Arguments = plan =>
        [
            // Packets are written at once: what is still in a buffer when the recording ends would be lost.
            "-i", HostPlatform.LoopbackInterface, "--immediate-mode", "-U", "-Z", Environment.UserName, "-C", "50", "-W", "5",
            "-w", Path.Combine(plan.Self.Directories.Data, "traffic.pcap"), string.Join(" or ", getPorts(plan).Select(port => string.Create(CultureInfo.InvariantCulture, $"tcp port {port}"))),
        ],
        Readiness = Condition.LogLine("listening on"),
        Stop = new StopSpec { Signal = ProcessSignal.Interrupt },
    };

    /// <summary>Returns the ports of an instance, those for other instances included.</summary>
    public static IEnumerable<int> GetPorts(InstanceAllocation instance) => instance.Ports.Concat(instance.PeerPorts).Select(port => port.Value).Distinct();
}
