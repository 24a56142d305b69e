using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps;
using Armadillo.Testing.Sweeps.Races;
using Armadillo.Testing.Sweeps.Verdicts;
using Check = System.Func<
    System.Collections.Generic.IReadOnlyList<Armadillo.Testing.Sweeps.ActionOutcome?>,
    System.Threading.CancellationToken,
    System.Threading.Tasks.Task>;

namespace Armadillo.Testing;

/// <summary>
/// Selects and starts a sweep of a fixture. It shares the fixtures' namespace, because the sweeps depend on that of the failure points,
/// which has the public methods.
/// </summary>
internal static class FixtureSweeps
{
    /// <summary>The serial orders of more actions are too many to serve as a specification, and leave no budget for the others.</summary>
    private const int MaxActions = 5;

    /// <summary>Returns an invariant that does not need the outcomes of the actions.</summary>
    public static Check ToCheck(Func<CancellationToken, Task> invariant)
    {
        ArgumentNullException.ThrowIfNull(invariant);
        return (_, token) => invariant(token);
    }

    public static Task<SweepSummary> CrashAsync<TSpec>(
        TopologyFixture<TSpec> fixture,
        Instance application,
        Func<CancellationToken, Task> action,
        Check? invariant,
        SweepOptions? options,
        CancellationToken cancellationToken)
        where TSpec : ITopologySpec, new()
    {
        ArgumentNullException.ThrowIfNull(fixture);
        ArgumentNullException.ThrowIfNull(application);
        ArgumentNullException.ThrowIfNull(action);
        options ??= new SweepOptions();
        var rules = GetRules(invariant, ToRules(options), nameof(options));
        var fixtures = new SweptFixtures(fixture, options.OtherFixtures)
        {
            Invariant = Combine(invariant, options.Invariant),
            Arrange = options.Arrange,
            Output = options.Output,
            CancellationToken = cancellationToken,
        };
        var host = fixtures.CreateHost();
        var (spec, isObserved) = (application.Plan.Spec, host.Topology.Parts.ObservedLinks is not null);
        if (!isObserved && !spec.HasFailurePoints)
        {
            throw new InvalidOperationException(
                $"{application.Name} has no failure points, and its connections are not observed. {host.AdviceOnObserving}");
        }

        if (isObserved && !options.Throw && !(spec.ObservesActivities && NamesActivity(options.Only)))
        {
            var subject = CreateSubject([action], application, rules, options.Ignore);
            return fixtures.SweepAsync(all => EffectSweep.RunAsync(all, subject, options, isCrash: true));
        }

        if (invariant is null || options.CallerRepeats)
        {
            var advice = isObserved ? "Remove the option Throw, and any activity in Only." : host.AdviceOnObserving;
            throw new InvalidOperationException(
                $"A sweep of activities needs an invariant, and does not support {nameof(SweepOptions.CallerRepeats)}. {advice}");
        }

        return new ActivitySweep(host, application, action, options).RunAsync();
    }

    public static Task<SweepSummary> LoseResponsesAsync<TSpec>(
        TopologyFixture<TSpec> fixture,
        Instance? application,
        Func<CancellationToken, Task> action,
        Check? invariant,
        SweepOptions? options,
        CancellationToken cancellationToken)
        where TSpec : ITopologySpec, new()
    {
        ArgumentNullException.ThrowIfNull(fixture);
        ArgumentNullException.ThrowIfNull(action);
        options ??= new SweepOptions();
        if (options.Throw)
        {
            throw new ArgumentException($"{nameof(SweepOptions.Throw)} has no effect on a sweep of lost responses.", nameof(options));
        }

        var rules = GetRules(invariant, ToRules(options), nameof(options));
        var fixtures = new SweptFixtures(fixture, options.OtherFixtures)
        {
            Invariant = Combine(invariant, options.Invariant),
            Arrange = options.Arrange,
            Output = options.Output,
            CancellationToken = cancellationToken,
        };
        var subject = CreateSubject([action], application, rules, options.Ignore);
        return fixtures.SweepAsync(host => EffectSweep.RunAsync(host, subject, options, isCrash: false));
    }

    public static Task<RaceSweepResult> RaceAsync<TSpec>(
        TopologyFixture<TSpec> fixture,
        IReadOnlyList<Func<CancellationToken, Task>> actions,
        Check? invariant,
        RaceOptions? options,
        CancellationToken cancellationToken)
        where TSpec : ITopologySpec, new()
    {
        ArgumentNullException.ThrowIfNull(fixture);
        ArgumentNullException.ThrowIfNull(actions);
        if (actions.Count is < 2 or > MaxActions || actions.Contains(null))
        {
            throw new ArgumentException($"A race needs 2 to {MaxActions} actions, none of which is null.", nameof(actions));
        }

        options ??= new RaceOptions();
        options.Validate(nameof(options), actions.Count);
        var rules = GetRules(invariant, ToRules(options), nameof(options));
        var fixtures = new SweptFixtures(fixture, options.OtherFixtures)
        {
            Invariant = Combine(invariant, options.Invariant),
            Arrange = options.Arrange,
            Output = options.Output,
            CancellationToken = cancellationToken,
        };
        var subject = CreateSubject([.. actions], application: null, rules, options.Ignore);
        return fixtures.SweepAsync(host => RaceSweep.RunAsync(host, subject, options));
    }

    private static SweepSubject CreateSubject(
        IReadOnlyList<Func<CancellationToken, Task>> actions, Instance? application, VerdictRules? rules, IReadOnlyList<string> ignore)
    {
        var ignored = new IgnoreList(ignore);
        return new SweepSubject(actions, application, rules is null ? null : rules with { SharedIgnore = ignored }) { Ignored = ignored };
    }

    private static VerdictRules ToRules(SweepOptions options) => new()
    {
        Ignore = options.Ignore,
        Allow = options.Allow,
        Disallow = options.Disallow,
        IsRefusal = options.IsRefusal,
        SafeToRepeat = options.SafeToRepeat,
        IdempotencyHeaders = options.IdempotencyHeaders,
        CallerRepeats = options.CallerRepeats,
    };

    private static VerdictRules ToRules(RaceOptions options) => new()
    {
        Ignore = options.Ignore,
        Allow = options.Allow,
        Disallow = options.Disallow,
        IsRefusal = options.IsRefusal,
        SafeToRepeat = options.SafeToRepeat,
        IdempotencyHeaders = options.IdempotencyHeaders,
    };

    /// <returns>Null when the test has passed an invariant, which then decides alone.</returns>
    private static VerdictRules? GetRules(Check? invariant, VerdictRules rules, string parameter)
    {
        if (invariant is null)
        {
            return rules;
        }

        // The entries that accept a gap, such as "writes to Archive", have several words.
        var ignoresData = rules.Ignore.Any(entry => !entry.Contains(' ', StringComparison.Ordinal));
        if (ignoresData || rules is not { Allow: SweepFindings.None, Disallow: SweepTolerances.None, IsRefusal: null }
            or not { SafeToRepeat.Count: 0, IdempotencyHeaders.Count: 0 })
        {
            throw new ArgumentException(
                $"{nameof(SweepOptions.Ignore)}, {nameof(SweepOptions.Allow)}, {nameof(SweepOptions.Disallow)}, "
                + $"{nameof(SweepOptions.IsRefusal)}, {nameof(SweepOptions.SafeToRepeat)} and {nameof(SweepOptions.IdempotencyHeaders)} "
                + "have no effect on the data when an invariant decides alone. "
                + $"To compare the results too, pass the invariant as the option {nameof(SweepOptions.Invariant)}.",
                parameter);
        }

        return null;
    }

    private static Check? Combine(Check? invariant, Func<CancellationToken, Task>? further)
    {
        if (further is null)
        {
            return invariant;
        }

        return async (outcomes, token) =>
        {
            await (invariant?.Invoke(outcomes, token) ?? Task.CompletedTask).ConfigureAwait(false);
            await further(token).ConfigureAwait(false);
        };
    }

    /// <summary>The name of an activity's point is a phase, a source and a number, such as <c>after Npgsql #1</c>.</summary>
    private static bool NamesActivity(string? point) => point?.Split(' ') switch
    {
        ["before", ..] => true,
        ["after", _, "#1"] => true,
        ["after", var source, ['#', ..]] => source.Any(char.IsUpper) && source.Any(char.IsLower),
        _ => false,
    };
}
