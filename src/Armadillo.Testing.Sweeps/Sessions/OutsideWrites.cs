using Armadillo.Testing.Adapters;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Runs;
using Armadillo.Testing.Sweeps.Verdicts;

namespace Armadillo.Testing.Sweeps;

/// <summary>Finds out whether the actions may write to the servers of fixtures that do not take part in the sweep.</summary>
/// <param name="host">The fixtures.</param>
/// <param name="coverage">Gets those servers.</param>
/// <param name="ignored">The option <c>Ignore</c>.</param>
internal sealed class OutsideWrites(SweepHost host, SweepCoverage coverage, IgnoreList ignored) : IAsyncDisposable
{
    private readonly List<WatchedServer> _watched = [];

    /// <summary>The fixtures that a gap already names. They are not watched any longer.</summary>
    private readonly HashSet<SweptFixture> _named = [];

    /// <summary>Returns the running fixtures outside of a sweep that the calling test has, or that one of its applications uses.</summary>
    /// <param name="servers">The servers of the sweep.</param>
    /// <param name="run">Null without an adapter.</param>
    public static List<SweptFixture> FindFixtures(SweptServers servers, AssemblyRun? run)
    {
        var hosts = servers.Topologies.SelectMany(topology => topology.Activity.Hosts).ToList();
        var ofTest = TestScope.Find(run)?.Leases.Declared.Select(lease => lease.Topology).ToList() ?? [];
        return
        [
            .. from testBed in (run?.Fixtures ?? EarlyFixtures.All).Select(fixture => fixture.TestBed).Distinct()
            where testBed?.Topology is { State: TopologyState.Running } && !servers.Topologies.Contains(testBed.Topology)
            where ofTest.Contains(testBed.Topology) || testBed.Topology.Activity.Hosts.Intersect(hosts).Any()
            select new SweptFixture(testBed.Topology, testBed.FixtureName),
        ];
    }

    /// <summary>Looks at the servers after the arrangement, which may write to them too.</summary>
    public async Task BeginRunAsync()
    {
        foreach (var fixture in host.ListOtherFixtures().Except(_named).ToList())
        {
            var activity = fixture.Topology.Activity;
            foreach (var source in (activity.Kits ?? []).SelectMany(kit => kit.Create()))
            {
                var server = new WatchedServer(fixture, source);
                _watched.Add(server);
                server.Before = await ReadAsync(source).ConfigureAwait(false);
            }

            foreach (var instance in fixture.Topology.Instances.Where(instance => !activity.IsKitServer(instance)))
            {
                if (WireClients.IsApplication(fixture.Topology, instance))
                {
                    // Its data is in the other servers.
                    continue;
                }

                AddGap("any writes to", instance.Name, fixture);
            }
        }
    }

    /// <summary>Looks at the servers again, unless that has been done for this run.</summary>
    /// <exception cref="MissingFixtureException">The actions have written to a fixture that can take part.</exception>
    public async Task EndRunAsync()
    {
        foreach (var server in _watched)
        {
            var after = await ReadAsync(server.Source).ConfigureAwait(false);
            if (server.Before is null || after is null)
            {
                AddGap("any writes to", server.Source.Name, server.Fixture);
            }
            else if (!after.SetEquals(server.Before))
            {
                // A fixture that is only read must keep the data that the test has given it, so none is added before a write.
                if (CanTakePart(server.Fixture) && !IsAccepted(server.Source.Name, server.Fixture))
                {
                    throw new MissingFixtureException(server.Fixture);
                }

                AddGap("the writes to", server.Source.Name, server.Fixture);
            }
        }

        await DisposeAsync().ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _watched)
        {
            await server.Source.Probe.DisposeAsync().ConfigureAwait(false);
        }

        _watched.Clear();
    }

    private static bool CanTakePart(SweptFixture fixture) => fixture.Topology.Parts is { ObservedLinks: not null, Use.IsShared: false };

    private static string GetSubject(SweptFixture fixture) => $"writes to {fixture.FixtureName}";

    /// <returns>What changes with a write; null when the server cannot be read.</returns>
    private async Task<HashSet<ActivityMark>?> ReadAsync(WatchedProbe source)
    {
        var sample = new ActivitySample();
        var failure = await host.TryCallAsync("The activity probe", token => source.Probe.ReadAsync(sample, token)).ConfigureAwait(false);
        return failure is null ? [.. sample.Marks.Where(mark => mark.Kind != ActivityMarkKind.Connections)] : null;
    }

    private void AddGap(string writes, string server, SweptFixture fixture)
    {
        _named.Add(fixture);
        var name = fixture.FixtureName;
        var step = fixture.Topology.Parts.ObservedLinks is null ? $"Put [ObserveConnections] on {name}, and add" : "Add";
        coverage.AddGap(new SweepGap(GapKind.Traffic, $"{writes} {server} of {name}, which is not reset, disturbed or compared")
        {
            Subjects = [ignored.Covers(server) ? server : GetSubject(fixture)],
            Advice = $"{step} that fixture to the option {nameof(SweepOptions.OtherFixtures)}.",
        });
    }

    private bool IsAccepted(string server, SweptFixture fixture) => ignored.Covers(server) || ignored.Covers(GetSubject(fixture));

    private sealed record WatchedServer(SweptFixture Fixture, WatchedProbe Source)
    {
        public HashSet<ActivityMark>? Before { get; set; }
    }
}

/// <summary>Ends a sweep, so that it can begin again with a further fixture.</summary>
internal sealed class MissingFixtureException(SweptFixture fixture) : Exception($"The actions write to {fixture.FixtureName}.")
{
    public SweptFixture Fixture => fixture;
}
