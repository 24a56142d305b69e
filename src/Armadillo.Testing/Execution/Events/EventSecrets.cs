using Armadillo.Testing.Secrets;

namespace Armadillo.Testing.Events;

/// <summary>Hides secrets in events, before any subscriber, file or report gets them.</summary>
internal static class EventSecrets
{
    /// <summary>Returns the event without secrets in the texts that can quote a server, a command or an exception.</summary>
    public static LifecycleEvent Hide(LifecycleEvent original, SecretMask mask) => original switch
    {
        InstanceStateChanged { Reason: { } reason } e => e with { Reason = mask.Apply(reason) },
        InstanceCrashed e => e with { Summary = mask.Apply(e.Summary) },
        ConditionObserved e => e with { Condition = mask.Apply(e.Condition), Observation = mask.Apply(e.Observation) },
        ConditionMet e => e with { Condition = mask.Apply(e.Condition), Observation = mask.Apply(e.Observation) },
        InstanceRetried e => e with { Reason = mask.Apply(e.Reason) },
        HealthChanged e => e with { Detail = mask.Apply(e.Detail) },
        FaultChanged e => e with { Fault = mask.Apply(e.Fault) },
        AlertRaised e => e with { Text = mask.Apply(e.Text) },
        Note e => e with { Text = mask.Apply(e.Text) },
        _ => original,
    };
}
