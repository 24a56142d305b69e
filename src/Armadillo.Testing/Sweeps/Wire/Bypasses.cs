using System.Runtime.Versioning;
using Armadillo.Testing.Links;
using Armadillo.Testing.Native;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Sweeps;

/// <summary>Finds traffic of applications that does not pass a link, so that no sweep can see it.</summary>
internal static class Bypasses
{
    /// <summary>Returns a description of each.</summary>
    public static List<string> Find(SweptServers servers, LinkGroup links, IEnumerable<Instance> applications)
    {
        var bypasses = servers.Topologies.SelectMany(topology => topology.Instances)
            .Where(instance => instance.Plan.Upstream?.Obstacle is not null)
            .Select(instance => $"the traffic to {servers.GetName(instance)}, because {instance.Plan.Upstream!.Obstacle}").ToList();
        foreach (var application in applications)
        {
            if (application.Plan.Allocation.IsInOwnNetwork)
            {
                bypasses.Add($"the traffic of {application.Name} in the network of its container; put it on the host's network");
            }
            else if (HostPlatform.IsLinux && application.ProcessId is { } pid)
            {
                bypasses.AddRange(FileErrors.ReadOr([], () => HostPlatform.IsLinux ? FindConnections(application, pid, links) : []));
            }
            else
            {
                bypasses.Add($"any traffic of {application.Name} that bypasses the links, because this system does not show its sockets");
            }
        }

        return bypasses;
    }

    [SupportedOSPlatform("linux")]
    private static List<string> FindConnections(Instance application, int pid, LinkGroup links)
    {
        var inodes = ProcessSnapshot.Take().GetDescendants(pid).Select(process => process.Pid).Append(pid)
            .SelectMany(process => FileErrors.ReadOr([], () => OpenSockets.GetInodes(process).ToList())).ToHashSet();
        var ownPorts = TcpTable.ReadListeners().Where(listener => inodes.Contains(listener.Inode))
            .Select(listener => listener.Address.Port).ToHashSet();
        var targets = links.Members.SelectMany(member => member.Callers.Endpoints).SelectMany(endpoint => endpoint.Targets).ToList();
        var bypasses = new List<string>();
        foreach (var socket in TcpTable.ReadEstablished().Where(socket => inodes.Contains(socket.Inode)))
        {
            var port = socket.Remote.Port;
            if (ownPorts.Contains(socket.Local.Port) || ownPorts.Contains(port) || port == application.Parts.FailurePoints.ListenerPort
                || targets.Exists(target => target.Port == port))
            {
                continue;
            }

            bypasses.Add(targets.Find(target => target.Address.Port == port) is { } server
                ? $"the traffic of {application.Name} to {server.Server}, which bypasses its link; use {{{server.Server}:address}}"
                : $"the traffic of {application.Name} to {socket.Remote}, which is no server of the fixture");
        }

        return bypasses;
    }
}
