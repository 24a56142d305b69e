using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Topologies;

/// <summary>Asks instances whether they lead, each by its <see cref="InstanceSpec.Leader"/>. For one wait.</summary>
/// <param name="description">The condition in words.</param>
/// <param name="candidates">The instances. Those that do not run at the time of a check are not asked.</param>
/// <param name="accepts">Gets the instances that claim to lead, and returns whether the wait is over.</param>
internal sealed class LeaderCondition(string description, IReadOnlyList<Instance> candidates, Func<IReadOnlyList<Instance>, bool> accepts)
    : Condition
{
    public override string Description => description;

    /// <summary>The instances that claimed to lead in the last check that all have responded to.</summary>
    public IReadOnlyList<Instance> Leaders { get; private set; } = [];

    /// <summary>Returns the instances with a leader condition. Each role has a leader of its own.</summary>
    public static IReadOnlyList<IReadOnlyList<Instance>> FindGroups(IEnumerable<Instance> instances) =>
    [
        .. instances.Where(instance => instance.Plan.Spec.Leader is not null)
            .GroupBy(instance => instance.Plan.Spec.LeaderGroup ?? instance.Role, StringComparer.Ordinal).Select(group => group.ToList()),
    ];

    /// <summary>Says who claims to lead, for example <c>a and b claim to lead</c>.</summary>
    public static string Describe(IReadOnlyList<Instance> leaders) => leaders switch
    {
        [] => "none claims to lead",
        [var leader] => $"{leader.Name} leads",
        _ => $"{string.Join(" and ", leaders.Select(leader => leader.Name))} claim to lead",
    };

    internal override ConditionProbe CreateProbe(ConditionContext context) => new Probe(this, context);

    private static async Task<(Observation Observation, bool IsKnown)> AskAsync(
        Instance instance, ConditionContext context, CancellationToken cancellationToken)
    {
        if (instance.State != InstanceState.Running || instance.IsSuspendedFromOutside)
        {
            var state = instance.State == InstanceState.Running ? "suspended from outside" : instance.State.ToString().ToLowerInvariant();
            return (new Observation(instance.Name, false, $"not asked, because it is {state}"), true);
        }

        // A new probe for each check, because some remember that they were met once, and a leader can step down.
        var condition = instance.Plan.Spec.Leader!;
        using var probe = condition.CreateProbe(
            new ConditionContext(instance, context.Instances, context.Http, context.TimeProvider, static () => { })
            {
                TimeoutMultiplier = context.TimeoutMultiplier,
            });
        var observation = await probe.CheckAsync(condition, cancellationToken).ConfigureAwait(false);

        // A slow server may be a second leader.
        var isKnown = observation.IsMet || !cancellationToken.IsCancellationRequested;
        return (observation with { Condition = $"{instance.Name}: {observation.Condition}" }, isKnown);
    }

    private async ValueTask<Observation> CheckAsync(ConditionContext context, CancellationToken cancellationToken)
    {
        var responses = await Task.WhenAll(candidates.Select(instance => AskAsync(instance, context, cancellationToken)))
            .ConfigureAwait(false);
        List<Instance> leaders = [.. candidates.Where((_, index) => responses[index].Observation.IsMet)];
        List<string> silent = [.. candidates.Where((_, index) => !responses[index].IsKnown).Select(instance => instance.Name)];
        if (silent.Count == 0)
        {
            Leaders = leaders;
        }

        var detail = Describe(leaders) + (silent.Count == 0 ? "" : $", no response from {string.Join(", ", silent)}");

        // The summary of an observation with parts is that of one part, which for two leaders would name a follower.
        return new Observation(description, silent.Count == 0 && accepts(leaders), detail)
        {
            Parts = [.. responses.Select(response => response.Observation)],
            IsSummarizedByDetail = true,
        };
    }

    private sealed class Probe(LeaderCondition owner, ConditionContext context) : ConditionProbe
    {
        public override void Dispose()
        {
        }

        internal override ValueTask<Observation> CheckAsync(Condition condition, CancellationToken cancellationToken) =>
            owner.CheckAsync(context, cancellationToken);
    }
}
