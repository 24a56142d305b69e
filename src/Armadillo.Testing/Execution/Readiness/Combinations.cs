using System.Globalization;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Readiness;

internal sealed class AllCondition(IReadOnlyList<Condition> conditions) : Condition
{
    public override string Description => string.Join(" and ", conditions.Select(c => c.Description));

    internal override bool UsesHttp => conditions.Any(c => c.UsesHttp);

    internal override Condition? HealthPart => conditions.Select(c => c.HealthPart).OfType<Condition>().ToList() is { Count: > 0 } parts ? new AllCondition(parts) : null;

    internal override ConditionProbe CreateProbe(ConditionContext context) => new Probe(conditions, context);

    private sealed class Probe(IReadOnlyList<Condition> conditions, ConditionContext context) : CombinedProbe(conditions, context)
    {
        internal override async ValueTask<Observation> CheckAsync(Condition condition, CancellationToken cancellationToken)
        {
            var parts = await Task.WhenAll(Parts.Select(part => part.CheckAsync(cancellationToken))).ConfigureAwait(false);
            return new Observation(condition.Description, parts.All(p => p.IsMet), "") { Parts = parts, HasTimedOut = parts.Any(p => p.HasTimedOut) };
        }
    }
}

internal sealed class AnyCondition(IReadOnlyList<Condition> conditions) : Condition
{
    public override string Description => string.Join(" or ", conditions.Select(c => c.Description));

    internal override bool UsesHttp => conditions.Any(c => c.UsesHttp);

    internal override Condition? HealthPart => conditions.All(c => c.HealthPart is not null) ? new AnyCondition([.. conditions.Select(c => c.HealthPart!)]) : null;

    internal override ConditionProbe CreateProbe(ConditionContext context) => new Probe(conditions, context);

    private sealed class Probe(IReadOnlyList<Condition> conditions, ConditionContext context) : CombinedProbe(conditions, context)
    {
        internal override async ValueTask<Observation> CheckAsync(Condition condition, CancellationToken cancellationToken)
        {
            using var stopChecksSource = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var checks = Parts.Select(part => part.CheckAsync(stopChecksSource.Token)).ToList();
            var all = Task.WhenAll(checks);
            var parts = await Task.WhenAll(Parts.Zip(checks, CheckUntilAllHaveAnsweredAsync)).ConfigureAwait(false);
            return new Observation(condition.Description, parts.Any(p => p.IsMet), "") { Parts = parts, HasTimedOut = parts.All(p => p.HasTimedOut) };

            // While a server does not answer one part, another may become true.
            async Task<Observation> CheckUntilAllHaveAnsweredAsync(Part part, Task<Observation> firstCheck)
            {
                var schedule = default(PollSchedule);
                var observation = await firstCheck.ConfigureAwait(false);
                while (!observation.IsMet && !all.IsCompleted && !stopChecksSource.IsCancellationRequested)
                {
                    await part.PauseAsync(schedule.Next(), stopChecksSource.Token).ConfigureAwait(false);
                    observation = await part.CheckAsync(stopChecksSource.Token).ConfigureAwait(false);
                }

                if (observation.IsMet)
                {
                    await stopChecksSource.CancelAsync().ConfigureAwait(false);
                }

                return observation;
            }
        }
    }
}

/// <summary>
/// Checks several conditions in parallel, each with a timeout of its own. When the token is cancelled, it returns what they have observed.
/// </summary>
internal abstract class CombinedProbe(IReadOnlyList<Condition> conditions, ConditionContext context) : ConditionProbe
{
    protected IReadOnlyList<Part> Parts { get; } = [.. conditions.Select(condition => new Part(condition, context))];

    public sealed override void Dispose()
    {
        foreach (var part in Parts)
        {
            part.Dispose();
        }
    }

    protected sealed class Part : IDisposable
    {
        private readonly AsyncAutoResetEvent _wake = new();
        private readonly Condition _condition;
        private readonly ConditionProbe _probe;
        private readonly TimeProvider _time;

        public Part(Condition condition, ConditionContext context)
        {
            _condition = condition;
            _time = context.TimeProvider;
            _probe = condition.CreateProbe(context.CreateForPart(_wake.Set));
        }

        public Task<Observation> CheckAsync(CancellationToken cancellationToken) => _probe.CheckAsync(_condition, cancellationToken).AsTask();

        /// <summary>Waits until the part requests a check, the pause is over or the token is cancelled.</summary>
        public Task PauseAsync(TimeSpan pause, CancellationToken cancellationToken) =>
            _wake.WaitAsync(pause, _time, cancellationToken).ContinueWith(static _ => { }, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);

        public void Dispose() => _probe.Dispose();
    }
}

internal sealed class ThenCondition(Condition first, Condition second) : Condition
{
    public override string Description => $"{first.Description}, then {second.Description}";

    internal override bool UsesHttp => first.UsesHttp || second.UsesHttp;

    internal override Condition? HealthPart => second.HealthPart ?? first.HealthPart;

    internal override ConditionProbe CreateProbe(ConditionContext context) => new Probe(first, second, context);

    private sealed class Probe(Condition first, Condition second, ConditionContext context) : ConditionProbe
    {
        private readonly ConditionProbe _first = first.CreateProbe(context);
        private readonly ConditionProbe _second = second.CreateProbe(context);
        private Observation? _firstObservation;

        internal override async ValueTask<Observation> CheckAsync(Condition condition, CancellationToken cancellationToken)
        {
            if (_firstObservation is null)
            {
                var observation = await _first.CheckAsync(first, cancellationToken).ConfigureAwait(false);
                if (!observation.IsMet)
                {
                    var pending = new Observation(second.Description, false, "not looked at yet");
                    return new Observation(condition.Description, false, "") { Parts = [observation, pending], HasTimedOut = observation.HasTimedOut };
                }

                _firstObservation = observation;
            }

            var secondObservation = await _second.CheckAsync(second, cancellationToken).ConfigureAwait(false);
            return new Observation(condition.Description, secondObservation.IsMet, "") { Parts = [_firstObservation, secondObservation], HasTimedOut = secondObservation.HasTimedOut };
        }

        public override void Dispose()
        {
            _first.Dispose();
            _second.Dispose();
        }
    }
}

internal sealed class WithinCondition(Condition condition, TimeSpan timeout) : Condition
{
    public override string Description => string.Create(CultureInfo.InvariantCulture, $"{condition.Description} (within {timeout.TotalSeconds:0.###} s)");

    internal override bool UsesHttp => condition.UsesHttp;

    internal override Condition? HealthPart => condition.HealthPart;

    internal override ConditionProbe CreateProbe(ConditionContext context) =>
        new Probe(condition, condition.CreateProbe(context), timeout * context.TimeoutMultiplier, context.TimeProvider);

    private sealed class Probe(Condition part, ConditionProbe inner, TimeSpan timeout, TimeProvider time) : ConditionProbe
    {
        private Deadline? _deadline;

        internal override async ValueTask<Observation> CheckAsync(Condition condition, CancellationToken cancellationToken)
        {
            // The time counts from the first check: what comes before it, a launch or another condition, has its own.
            var deadline = _deadline ??= Deadline.After(timeout, time);
            using var source = ConditionWait.GetCheckLimit(deadline, time).CreateTokenSource(cancellationToken);
            var observation = await inner.CheckAsync(part, source.Token).ConfigureAwait(false);
            return observation with { Condition = condition.Description, HasTimedOut = !observation.IsMet && (observation.HasTimedOut || deadline.HasPassed) };
        }

        public override void Dispose() => inner.Dispose();
    }
}
