using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Plans;

namespace Armadillo.Testing.Faults;

/// <summary>Finds the connections between the containers of a <see cref="SharedNetwork"/> that a link fault would miss.</summary>
internal static class SharedNetworkFaults
{
    public static IEnumerable<Doubt> FindUnreachable(FaultHost host, LinkFaultRequest request)
    {
        var missed = $"The {request.Description} would miss the connections from";
        var plans = host.Instances.Select(instance => instance.Plan).ToList();
        var running = host.Instances.Where(instance => !instance.Parts.HasCompleted).Select(instance => instance.Plan);
        foreach (var route in request.Scope.Routes)
        {
            if (plans.Find(plan => plan.Spec.Name == route.To) is not { Allocation.IsInSharedNetwork: true } server)
            {
                continue;
            }

            if (SharedNetwork.IsAdvertisedToTests(server))
            {
                yield return SharedNetwork.CreateDoubt($"{missed} drivers to {route.To}, which advertises its direct address");
            }

            if (route.From is { IsInstance: true } from
                && plans.Exists(plan => plan.Spec.Name == from.Name && plan.Allocation.IsInSharedNetwork))
            {
                yield return SharedNetwork.CreateDoubt($"{missed} {from.Name} to {route.To}");
            }

            var callers = route.From is null ? SharedNetwork.FindDirectCallers(host.Spec, running, server) : [];
            if (callers.Count > 0 && !IsFailoverTo(request, callers))
            {
                var names = string.Join(", ", callers.Select(caller => caller.Spec.Name));
                var alternative = request.IsFailover ? "" : "To disturb only the test process, select Connections.FromTests().";
                yield return SharedNetwork.CreateDoubt($"{missed} {names} to {route.To}", alternative);
            }
        }
    }

    /// <summary>The only replica takes over the address, and so does not need to follow it.</summary>
    private static bool IsFailoverTo(LinkFaultRequest request, List<InstancePlan> callers) =>
        request.IsFailover && callers is [{ Spec.CreateProtocol: not null }];
}
