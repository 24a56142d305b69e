using Armadillo.Testing.Plans;

namespace Armadillo.Testing.Faults;

/// <summary>Skips the tests whose link faults would miss the connections between the containers of a <see cref="SharedNetwork"/>.</summary>
internal static class SharedNetworkFaults
{
    public static void SkipIfUnreachable(FaultHost host, LinkFaultRequest request, Action<string> warn)
    {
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
                throw CreateSkip(request, $"drivers to {route.To}, which advertises its direct address", SharedNetwork.Remedy);
            }

            if (route.From is { IsInstance: true } from
                && plans.Exists(plan => plan.Spec.Name == from.Name && plan.Allocation.IsInSharedNetwork))
            {
                throw CreateSkip(request, $"{from.Name} to {route.To}", SharedNetwork.Remedy);
            }

            var callers = route.From is null ? SharedNetwork.FindDirectCallers(host.Spec, running, server) : [];
            foreach (var application in callers.FindAll(caller => SharedNetwork.MayBeIdle(caller, server)))
            {
                callers.Remove(application);
                warn($"The {request.Description} misses any connections from {application.Spec.Name} to {route.To}: "
                    + $"{SharedNetwork.Reason}. {SharedNetwork.Remedy}");
            }

            if (callers.Count > 0 && !IsFailoverTo(request, callers))
            {
                var names = string.Join(", ", callers.Select(caller => caller.Spec.Name));
                var alternative = request.IsFailover ? "" : " To disturb only the test process, select Connections.FromTests().";
                throw CreateSkip(request, $"{names} to {route.To}", SharedNetwork.Remedy + alternative);
            }
        }
    }

    /// <summary>The only replica takes over the address, and so does not need to follow it.</summary>
    private static bool IsFailoverTo(LinkFaultRequest request, List<InstancePlan> callers) =>
        request.IsFailover && callers is [{ Spec.CreateProtocol: not null }];

    private static TestSkippedException CreateSkip(LinkFaultRequest request, string connections, string remedy) =>
        new($"The {request.Description} would miss the connections from {connections}: {SharedNetwork.Reason}. {remedy}");
}
