using Armadillo.Testing.Adapters;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Sweeps;
using Armadillo.Testing.Sweeps.Races;

namespace Armadillo.Testing;

/// <summary>
/// Selects and starts a sweep of a fixture. It shares the fixtures' namespace, because the sweeps depend on that of the failure points,
/// where the public methods were released.
/// </summary>
internal static class FixtureSweeps
{
    public static Task<IReadOnlyList<string>> CrashAsync<TSpec>(
        TopologyFixture<TSpec> fixture,
        Instance application,
        Func<CancellationToken, Task> action,
        Func<CancellationToken, Task> invariant,
        SweepOptions options,
        CancellationToken cancellationToken)
        where TSpec : ITopologySpec, new()
    {
        var host = CreateHost(fixture, invariant, options.Arrange, options.Output, cancellationToken);
        var spec = application.Plan.Spec;
        if (!host.Topology.Plan.Spec.ObservesConnections && !spec.HasFailurePoints)
        {
            throw new InvalidOperationException(
                $"{application.Name} has no failure points, and its connections are not observed. {host.AdviceOnObserving}");
        }

        if (!host.Topology.Plan.Spec.ObservesConnections || options.Throw || (spec.ObservesActivities && NamesActivity(options.Only)))
        {
            return new ActivitySweep(host, application, action, options).RunAsync();
        }

        return EffectSweep.RunAsync(host, new EffectSweepRequest(application, action, options, IsCrash: true));
    }

    public static Task<IReadOnlyList<string>> LoseResponsesAsync<TSpec>(
        TopologyFixture<TSpec> fixture,
        Instance? application,
        Func<CancellationToken, Task> action,
        Func<CancellationToken, Task> invariant,
        SweepOptions options,
        CancellationToken cancellationToken)
        where TSpec : ITopologySpec, new()
    {
        var host = CreateHost(fixture, invariant, options.Arrange, options.Output, cancellationToken);
        return EffectSweep.RunAsync(host, new EffectSweepRequest(application, action, options, IsCrash: false));
    }

    public static Task<RaceSweepResult> RaceAsync<TSpec>(
        TopologyFixture<TSpec> fixture,
        IReadOnlyList<Func<CancellationToken, Task>> actions,
        Func<CancellationToken, Task> invariant,
        RaceOptions options,
        CancellationToken cancellationToken)
        where TSpec : ITopologySpec, new() =>
        RaceSweep.RunAsync(CreateHost(fixture, invariant, options.Arrange, options.Output, cancellationToken), actions, options);

    private static SweepHost CreateHost<TSpec>(
        TopologyFixture<TSpec> fixture,
        Func<CancellationToken, Task> invariant,
        Func<CancellationToken, Task>? arrange,
        Action<string>? output,
        CancellationToken cancellationToken)
        where TSpec : ITopologySpec, new()
    {
        ArgumentNullException.ThrowIfNull(fixture);
        ArgumentNullException.ThrowIfNull(invariant);
        var topology = fixture.Topology;
        var write = output ?? ((ITopologyFixture)fixture).TestBed!.Reports.WriteToTests;
        return new SweepHost(topology, fixture.ResetAsync, write, cancellationToken)
        {
            AdviceOnObserving = $"Put [ObserveConnections] on {fixture.GetType().Name}, or on a class derived from it. "
                + "It has no effect on a class that only holds a fixture, such as a WebApplicationFactory.",
            Invariant = invariant,
            Arrange = arrange,
            WriteProgress = output,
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
