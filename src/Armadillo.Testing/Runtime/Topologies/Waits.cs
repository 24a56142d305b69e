using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Readiness;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Topologies;

/// <summary>Waits for conditions about the instances of one topology, and explains those that were not met in time.</summary>
internal sealed class Waits(TopologyParts parts) : IWaits
{
    /// <summary>Waits for a condition.</summary>
    /// <param name="condition">The condition.</param>
    /// <param name="target">The instance that it is about; null for the whole topology.</param>
    /// <param name="purpose">What the wait is for, for its exception.</param>
    /// <param name="timeout">Multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <param name="setting">Where the timeout comes from, for the exception.</param>
    /// <exception cref="WaitTimeoutException">The condition was not met in time.</exception>
    public async Task WaitAsync(
        Condition condition, Instance? target, string purpose, TimeSpan timeout, CancellationToken cancellationToken,
        string setting = "the timeout of this wait")
    {
        using var wait = Create(condition, target);
        var outcome = await wait.RunAsync(parts.Deadlines.Within(timeout), cancellationToken).ConfigureAwait(false);
        if (!outcome.LastObservation.IsMet)
        {
            throw CreateException(purpose, setting, target, outcome, stacks: null);
        }

        parts.Events.Append(
            new ConditionMet(outcome.LastObservation.Condition, outcome.LastObservation.Summary, outcome.Duration) { Instance = target?.Name });
    }

    /// <summary>Waits until the user has attached a debugger to servers that are ready, when the options ask for that.</summary>
    public Task WaitForDebuggerAsync(IReadOnlyList<Instance> instances, CancellationToken cancellationToken) =>
        parts.Services.InstanceServices.Options.PauseForDebugger == DebuggerPause.AfterStart
            ? DebuggerWait.WaitAsync(parts.Name, parts.Workspace.Directory, instances, parts.Events, parts.Services.Time, cancellationToken)
            : Task.CompletedTask;

    public ConditionWait Create(Condition condition, Instance? target) => new(
        condition,
        target,
        parts.Instances,
        parts.Services.Http,
        parts.Services.Time,
        observation => parts.Events.Append(new ConditionObserved(observation.Condition, observation.Summary) { Instance = target?.Name }),
        parts.Deadlines.Multiplier)
    {
        LongestPause = parts.Services.LifecycleOptions.ReadinessInterval ?? PollSchedule.LongestPause,
    };

    public async Task<WaitTimeoutException> ExplainTimeoutAsync(Instance instance, string purpose, string setting, ConditionOutcome outcome)
    {
        var stacks = await parts.Hangs.ReadStacksAsync(instance).ConfigureAwait(false);
        return CreateException($"{purpose} of {instance.Name}", $"the {setting} of {instance.Name}", instance, outcome, stacks);
    }

    private WaitTimeoutException CreateException(
        string purpose, string setting, Instance? target, ConditionOutcome outcome, InstanceStacks? stacks)
    {
        if (parts.State == TopologyState.Running && parts.Events.CurrentTest is null && !parts.Use.IsShared)
        {
            // The message names the directory, and without an adapter nobody says whether a test fails with it.
            parts.Workspace.Keep($"the {purpose} timed out");
        }

        // Before log lines are shortened, which could leave half of a secret that was written after the start.
        parts.Secrets.AddFiles();
        var linkFaults = parts.DescribeLinkFaults();
        var message = WaitExplanation.Compose(
            purpose, setting, outcome, target, parts.Instances, linkFaults, stacks, parts.Workspace.Directory);
        return new WaitTimeoutException(parts.Secrets.Apply(message), outcome.LastObservation);
    }
}
