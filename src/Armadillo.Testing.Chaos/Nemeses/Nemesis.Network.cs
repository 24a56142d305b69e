using System.Globalization;
using Armadillo.Testing.Chaos.Nemeses;

namespace Armadillo.Testing.Chaos;

/// <content>Faults between servers. They need <c>[AllowLinkFaults]</c>, and clients still reach every server.</content>
public sealed partial class Nemesis
{
    /// <summary>Cuts the links between a target and all other servers. With <see cref="Target.All"/>, no server reaches another.</summary>
    public static Nemesis Partition(Target target) => Of(
        "partition",
        target,
        static (disruption, description, servers, token) =>
            CutAsync(disruption, description, PartitionShapes.Separate(servers, disruption.Pool.Servers), token),
        minServers: 2);

    /// <summary>Splits servers into two random halves that do not reach each other.</summary>
    /// <param name="among">At least two servers, for example <see cref="Target.Role"/>. Default: all.</param>
    public static Nemesis PartitionIntoHalves(Target? among = null) =>
        OfShape("partition into halves", among, minServers: 2, static (disruption, servers, token) =>
        {
            var (one, other) = PartitionShapes.Halve(servers);
            disruption.Victims.UnionWith(one);
            return CutAsync(
                disruption, $"partition of {ServerPool.JoinNames(one)} from {ServerPool.JoinNames(other)}", [(one, other)], token);
        });

    /// <summary>Splits servers into two halves that do not reach each other, and one server that reaches both.</summary>
    /// <param name="among">At least three servers. Default: all.</param>
    public static Nemesis PartitionWithBridge(Target? among = null) =>
        OfShape("partition with a bridge", among, minServers: 3, static (disruption, servers, token) =>
        {
            var (one, other) = PartitionShapes.Halve(servers[1..]);
            var description = $"partition of {ServerPool.JoinNames(one)} from {ServerPool.JoinNames(other)}, bridged by {servers[0].Name}";
            return CutAsync(disruption, description, [(one, other)], token);
        });

    /// <summary>Arranges servers in a ring in which each reaches a majority, but no two reach the same one.</summary>
    /// <param name="among">At least four servers. Default: all.</param>
    public static Nemesis PartitionIntoRing(Target? among = null) =>
        OfShape("partition into a ring", among, minServers: 4, static (disruption, servers, token) =>
            CutAsync(disruption, $"partition into the ring {ServerPool.JoinNames(servers)}", PartitionShapes.Ring(servers), token));

    /// <summary>Delays the data between a target and all other servers, in each direction.</summary>
    /// <param name="target">The servers.</param>
    /// <param name="delay">The delay, greater than zero.</param>
    public static Nemesis Delay(Target target, TimeSpan delay)
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(delay, TimeSpan.Zero);
        var name = string.Create(CultureInfo.InvariantCulture, $"delay by {delay.TotalMilliseconds:0.###} ms");
        return Of(name, target, ApplyAsync, minServers: 2);

        Task ApplyAsync(Disruption disruption, string description, Instance[] servers, CancellationToken token)
        {
            var links =
                from cut in PartitionShapes.Separate(servers, disruption.Pool.Servers)
                from one in cut.One
                from other in cut.Other
                from link in new[] { (From: one, To: other), (From: other, To: one) }
                select link;
            return disruption.ApplyFaultsAsync(description, links, link => disruption.Faults.DelayAsync(link.From, link.To, delay, token));
        }
    }

    private static Task CutAsync(
        Disruption disruption, string description, List<(Instance[] One, Instance[] Other)> cuts, CancellationToken cancellationToken) =>
        disruption.ApplyFaultsAsync(description, cuts, cut => disruption.Faults.PartitionAsync(cut.One, cut.Other, cancellationToken));

    private static Nemesis OfShape(
        string name, Target? among, int minServers, Func<Disruption, Instance[], CancellationToken, Task> cutAsync)
    {
        var target = among ?? Target.All;
        return new(name, pool => RequireServers(target.CountAtLeast(pool), minServers, name, pool), async (disruption, token) =>
        {
            var servers = await target.ChooseAsync(disruption.Pool, disruption.Random, token).ConfigureAwait(false);
            await cutAsync(disruption, servers, token).ConfigureAwait(false);
        });
    }
}
