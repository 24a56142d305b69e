using Armadillo.Testing.Adapters;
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
        ArgumentNullException.ThrowIfNull(application);
        ArgumentNullException.ThrowIfNull(action);
        options ??= new SweepOptions();
        var rules = GetRules(invariant, ToRules(options), nameof(options));
        var host = CreateHost(
            fixture, options.OtherFixtures, Combine(invariant, options.Invariant), options.Arrange, options.Output, cancellationToken);
        var (spec, isObserved) = (application.Plan.Spec, host.Topology.Parts.ObservedLinks is not null);
        if (!isObserved && !spec.HasFailurePoints)
        {
            throw new InvalidOperationException(
                $"{application.Name} has no failure points, and its connections are not observed. {host.AdviceOnObserving}");
        }

        if (isObserved && !options.Throw && !(spec.ObservesActivities && NamesActivity(options.Only)))
        {
            var sweep = EffectSweep.RunAsync(host, new SweepSubject([action], application, rules), options, isCrash: true);
            return NoteFindingsAsync(fixture, sweep);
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
        ArgumentNullException.ThrowIfNull(action);
        options ??= new SweepOptions();
        if (options.Throw)
        {
            throw new ArgumentException($"{nameof(SweepOptions.Throw)} has no effect on a sweep of lost responses.", nameof(options));
        }

        var rules = GetRules(invariant, ToRules(options), nameof(options));
        var host = CreateHost(
            fixture, options.OtherFixtures, Combine(invariant, options.Invariant), options.Arrange, options.Output, cancellationToken);
        var sweep = EffectSweep.RunAsync(host, new SweepSubject([action], application, rules), options, isCrash: false);
        return NoteFindingsAsync(fixture, sweep);
    }

    public static Task<RaceSweepResult> RaceAsync<TSpec>(
        TopologyFixture<TSpec> fixture,
        IReadOnlyList<Func<CancellationToken, Task>> actions,
        Check? invariant,
        RaceOptions? options,
        CancellationToken cancellationToken)
        where TSpec : ITopologySpec, new()
    {
        ArgumentNullException.ThrowIfNull(actions);
        if (actions.Count is < 2 or > MaxActions || actions.Contains(null))
        {
            throw new ArgumentException($"A race needs 2 to {MaxActions} actions, none of which is null.", nameof(actions));
        }

        options ??= new RaceOptions();
        options.Validate(nameof(options), actions.Count);
        var rules = GetRules(invariant, ToRules(options), nameof(options));
        var host = CreateHost(
            fixture, options.OtherFixtures, Combine(invariant, options.Invariant), options.Arrange, options.Output, cancellationToken);
        return NoteFindingsAsync(fixture, RaceSweep.RunAsync(host, new SweepSubject([.. actions], Application: null, rules), options));
    }

    /// <summary>Tells the CI report the lines of the findings with which a sweep fails.</summary>
    private static async Task<T> NoteFindingsAsync<T>(ITopologyFixture fixture, Task<T> sweep)
    {
        try
        {
            return await sweep.ConfigureAwait(false);
        }
        catch (SweepException failure)
        {
            foreach (var part in failure.Parts.Where(part => part.Location is not null))
            {
                fixture.AssemblyRun?.CiReport.AddThrownFinding(part.Message, part.Location!);
            }

            throw;
        }
    }

    private static VerdictRules ToRules(SweepOptions options) => new()
    {
        Ignore = options.Ignore,
        Allow = options.Allow,
        Disallow = options.Disallow,
        IsRefusal = options.IsRefusal,
        SafeToRepeat = options.SafeToRepeat,
        IdempotencyHeaders = options.IdempotencyHeaders,
        FailOnBlindSpots = options.FailOnBlindSpots,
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
        FailOnBlindSpots = options.FailOnBlindSpots,
    };

    /// <returns>Null when the test has passed an invariant, which then decides alone.</returns>
    private static VerdictRules? GetRules(Check? invariant, VerdictRules rules, string parameter)
    {
        if (invariant is null)
        {
            return rules;
        }

        if (rules is not { Ignore.Count: 0, Allow: SweepFindings.None, Disallow: SweepTolerances.None, IsRefusal: null }
            or not { SafeToRepeat.Count: 0, IdempotencyHeaders.Count: 0, FailOnBlindSpots: false })
        {
            throw new ArgumentException(
                $"{nameof(SweepOptions.Ignore)}, {nameof(SweepOptions.Allow)}, {nameof(SweepOptions.Disallow)}, "
                + $"{nameof(SweepOptions.IsRefusal)}, {nameof(SweepOptions.SafeToRepeat)}, {nameof(SweepOptions.IdempotencyHeaders)} and "
                + $"{nameof(SweepOptions.FailOnBlindSpots)} have no effect when an invariant decides alone. "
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

    private static SweepHost CreateHost<TSpec>(
        TopologyFixture<TSpec> fixture,
        IReadOnlyList<ITopologyFixture> others,
        Check? invariant,
        Func<CancellationToken, Task>? arrange,
        Action<string>? output,
        CancellationToken cancellationToken)
        where TSpec : ITopologySpec, new()
    {
        ArgumentNullException.ThrowIfNull(fixture);
        ArgumentNullException.ThrowIfNull(others);
        var fixtures = others.Prepend(fixture).DistinctBy(member => member.Topology).ToList();
        var servers = new SweptServers(fixtures.ConvertAll(member => new SweptFixture(member.Topology, member.GetType().Name)));
        var unobserved = fixtures.Find(member => member.Topology.Parts.ObservedLinks is null) ?? fixture;
        var write = output ?? ((ITopologyFixture)fixture).TestBed!.Reports.WriteToTests;
        return new SweepHost(servers, token => ResetAsync(fixtures, token), write, cancellationToken)
        {
            AdviceOnObserving = $"Put [ObserveConnections] on {unobserved.GetType().Name}, or on a class derived from it. "
                + "It has no effect on a class that only holds a fixture, such as a WebApplicationFactory.",
            Invariant = invariant,
            Arrange = arrange,
            WriteProgress = output,
            ListOtherFixtures = () => OutsideWrites.FindFixtures(servers, fixtures[0].AssemblyRun),
        };
    }

    /// <summary>While one fixture is reset, a worker may write to another that has been, so those are reset again.</summary>
    private static async Task ResetAsync(List<ITopologyFixture> fixtures, CancellationToken cancellationToken)
    {
        foreach (var fixture in fixtures.Concat(fixtures.SkipLast(1)))
        {
            await fixture.ResetAsync(cancellationToken).ConfigureAwait(false);
        }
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
