using Armadillo.Testing.Kits;
using Armadillo.Testing.Network;

namespace Armadillo.Testing.Instances;

/// <summary>Refuses a server that other machines can reach although its spec has not asked for that.</summary>
internal static class ListenerCheck
{
    /// <exception cref="SpecException">The process, or one that it has started, listens beyond loopback.</exception>
    public static void ThrowIfExposed(InstancePlan plan, int pid)
    {
        // A callback server has no process of its own. A container with its own network must listen on all of its interfaces.
        if (plan.CallbackServer is not null || pid <= 0 || !Listeners.IsLoopback(plan.Allocation.ListenAddress))
        {
            return;
        }

        if (Listeners.FindBeyondLoopback(pid) is [_, ..] addresses)
        {
            var listeners = string.Join(" and ", addresses.Select(address => $"{address}").Distinct().Order(StringComparer.Ordinal));
            throw new SpecException($"Server '{plan.Spec.Name}'", [
                $"It listens on {listeners}, where other machines can reach it. Let it listen on {plan.Allocation.ListenAddress} only; "
                + $"the placeholder for that is {{listen}}. If it must be reachable, set {nameof(InstanceSpec.ListenAddress)} = "
                + "\"0.0.0.0\" on its spec, or on its instance with Adjust."]);
        }
    }
}
