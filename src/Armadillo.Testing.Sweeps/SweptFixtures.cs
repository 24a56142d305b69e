using Armadillo.Testing.Adapters;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Runs;
using Armadillo.Testing.Sweeps;

namespace Armadillo.Testing;

/// <summary>The fixtures of a sweep that a test has started. Those that its actions turn out to write to are added.</summary>
/// <param name="fixture">The fixture whose method the test has called.</param>
/// <param name="others">The option <c>OtherFixtures</c>.</param>
internal sealed class SweptFixtures(ITopologyFixture fixture, IReadOnlyList<ITopologyFixture> others)
{
    private readonly List<SweptFixture> _added = [];

    /// <inheritdoc cref="SweepHost.Invariant"/>
    public required Func<IReadOnlyList<ActionOutcome?>, CancellationToken, Task>? Invariant { get; init; }

    public required Func<CancellationToken, Task>? Arrange { get; init; }

    public required Action<string>? Output { get; init; }

    public required CancellationToken CancellationToken { get; init; }

    public SweepHost CreateHost()
    {
        ArgumentNullException.ThrowIfNull(others);
        var fixtures = others.Prepend(fixture).Concat(_added.Select(Find)).DistinctBy(member => member.Topology).ToList();
        var servers = new SweptServers(fixtures.ConvertAll(member => new SweptFixture(member.Topology, member.GetType().Name)));
        var unobserved = fixtures.Find(member => member.Topology.Parts.ObservedLinks is null) ?? fixture;
        var write = Output ?? fixture.TestBed!.Reports.WriteToTests;
        return new SweepHost(servers, token => ResetAsync(fixtures, token), write, CancellationToken)
        {
            AdviceOnObserving = $"Put [ObserveConnections] on {unobserved.GetType().Name}, or on a class derived from it. "
                + "It has no effect on a class that only holds a fixture, such as a WebApplicationFactory.",
            Invariant = Invariant,
            Arrange = Arrange,
            WriteProgress = Output,
            AddedFixtures = [.. _added],
            ListOtherFixtures = () => OutsideWrites.FindFixtures(servers, fixture.AssemblyRun),
        };
    }

    /// <summary>Runs a sweep, and tells the CI report the lines of the findings with which it fails.</summary>
    public async Task<T> SweepAsync<T>(Func<SweepHost, Task<T>> sweepAsync)
    {
        while (true)
        {
            try
            {
                return await sweepAsync(CreateHost()).ConfigureAwait(false);
            }
            catch (MissingFixtureException missing)
            {
                _added.Add(missing.Fixture);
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
    }

    /// <summary>While one fixture is reset, a worker may write to another that has been, so those are reset again.</summary>
    private static async Task ResetAsync(List<ITopologyFixture> fixtures, CancellationToken cancellationToken)
    {
        foreach (var member in fixtures.Concat(fixtures.SkipLast(1)))
        {
            await member.ResetAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private ITopologyFixture Find(SweptFixture added) =>
        (fixture.AssemblyRun?.Fixtures ?? EarlyFixtures.All).First(member => member.TestBed?.Topology == added.Topology);
}
