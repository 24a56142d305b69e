using System.Runtime.Versioning;
using Armadillo.Testing.Links;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Sweeps;

/// <summary>Finds traffic of applications that does not pass a link, so that no sweep can see it.</summary>
internal static class Bypasses
{
    /// <summary>Linux hands out the ports from here on, so they differ in each run of a test.</summary>
    private const int FirstEphemeralPort = 32768;

    public static List<SweepGap> Find(SweptServers servers, LinkGroup links, IEnumerable<Instance> applications)
    {
        var bypasses = new List<SweepGap>();
        foreach (var server in servers.Topologies.SelectMany(topology => topology.Instances))
        {
            if (server.Plan.Upstream?.Obstacle is { } obstacle)
            {
                var advice = "Describe the server with an address that a link can replace.";
                bypasses.Add(Describe($"traffic to {servers.GetName(server)}", $", because {obstacle}", advice));
            }
        }

        foreach (var application in applications)
        {
            if (application.Plan.Allocation.IsInOwnNetwork)
            {
                const string Advice = "Put it on the host's network.";
                bypasses.Add(Describe($"traffic of {application.Name}", " in the network of its container", Advice));
            }
            else if (HostPlatform.IsLinux && application.ProcessId is { } pid)
            {
                bypasses.AddRange(FileErrors.ReadOr([], () => HostPlatform.IsLinux ? FindConnections(application, pid, links) : []));
            }
            else
            {
                // Nothing suggests a bypass, so this fails no sweep.
                var text = $"any traffic of {application.Name} that bypasses the links, because this system does not show its sockets";
                bypasses.Add(new SweepGap(GapKind.Traffic, text));
            }
        }

        return bypasses;
    }

    private static SweepGap Describe(string subject, string reason, string advice) =>
        new(GapKind.Traffic, $"the {subject}{reason}") { Subjects = [subject], Advice = advice };

    [SupportedOSPlatform("linux")]
    private static List<SweepGap> FindConnections(Instance application, int pid, LinkGroup links)
    {
        var inodes = ProcessSnapshot.Take().GetDescendants(pid).Select(process => process.Pid).Append(pid)
            .SelectMany(process => FileErrors.ReadOr([], () => OpenSockets.GetInodes(process).ToList())).ToHashSet();
        var ownPorts = TcpTable.ReadListeners().Where(listener => inodes.Contains(listener.Inode))
            .Select(listener => listener.Address.Port).ToHashSet();
        var targets = links.Members.SelectMany(member => member.Callers.Endpoints).SelectMany(endpoint => endpoint.Targets).ToList();
        var bypasses = new List<SweepGap>();
        foreach (var socket in TcpTable.ReadEstablished().Where(socket => inodes.Contains(socket.Inode)))
        {
            var port = socket.Remote.Port;
            if (ownPorts.Contains(socket.Local.Port) || ownPorts.Contains(port) || port == application.Parts.FailurePoints.ListenerPort
                || targets.Exists(target => target.Port == port))
            {
                continue;
            }

            var traffic = $"traffic of {application.Name} to";
            if (targets.Find(target => target.Address.Port == port) is { Server: var server })
            {
                bypasses.Add(Describe($"{traffic} {server}", ", which bypasses its link", $"Give it {{{server}:address}}."));
                continue;
            }

            var gap = Describe($"{traffic} {socket.Remote}", ", which is no server of the fixture", "Add that server to the fixture.");
            bypasses.Add(port < FirstEphemeralPort ? gap : gap with { Subjects = [$"{traffic} {socket.Remote.Address}:*"] });
        }

        return bypasses;
    }
}
