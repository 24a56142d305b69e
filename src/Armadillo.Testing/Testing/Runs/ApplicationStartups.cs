using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Fails a test that uses an application whose startup data is gone. What an application writes at its startup belongs to the test or the
/// set-up that has started it, so a reset removes it, although a shared factory keeps the application for later tests.
/// </summary>
/// <remarks>
/// The startup lasts from <c>Build()</c> until the hosted services have started. Other seeds are not seen, such as one in the factory's
/// <c>CreateHost</c> after the start, or a late one of a background service.
/// </remarks>
internal sealed class ApplicationStartups : IStartupWatcher, IDisposable
{
    private readonly AssemblyRun _run;
    private readonly IDisposable _watch;

    /// <summary>The watched applications that the tests of each class have started.</summary>
    private readonly ConcurrentDictionary<Type, ConcurrentQueue<ApplicationHost>> _hostsOfClasses = [];
    private ImmutableList<Startup> _startups = [];

    public ApplicationStartups(AssemblyRun run)
    {
        _run = run;
        _watch = HostStartup.Watch(this);
    }

    public bool WatchesCaller => _run.SuiteSweep is null && FindStarter() is { TestBeds.Count: > 0 };

    public async Task<Func<ApplicationHost, Task>?> OnBuildingAsync()
    {
        if (FindStarter() is not { } starter)
        {
            return null;
        }

        var watches = await Task.WhenAll(starter.TestBeds.Select(GetBaseline).Select(StartupWrites.WatchAsync)).ConfigureAwait(false);
        return async host =>
        {
            starter.Hosts?.Enqueue(host);
            foreach (var (testBed, writes) in starter.TestBeds.Zip(watches))
            {
                if (testBed.Topology.Activity.MayUse(host) && await writes.EndAsync().ConfigureAwait(false))
                {
                    var startup = new Startup(starter, testBed, host, writes);
                    ImmutableInterlocked.Update(ref _startups, all => all.RemoveAll(other => !other.Host.IsAlive).Add(startup));
                }
            }
        };
    }

    /// <summary>Returns the step that judges a test after the reset, if it has had the servers to itself.</summary>
    public TestStep CreateCheck(TestBed testBed, Topology topology, TestScope test, StepCleanup cleanup) =>
        new Check(this, testBed, topology, test, cleanup);

    public void Dispose() => _watch.Dispose();

    /// <summary>A fixture that runs the application itself has the startup in its baseline.</summary>
    private static bool MayLoseStartup(TestBed testBed) =>
        testBed is { SharesData: false, Options.HasOwnApplication: false } && !GetBaseline(testBed).HasStartup;

    private static TopologyBaseline GetBaseline(TestBed testBed) => SetUpData.Of(testBed).Store.GetActive(testBed.Topology);

    private Starter? FindStarter()
    {
        if (TestScope.Find(_run) is { } test)
        {
            // A class that disposes an application after each test shares none, and would pay for a watch in every test.
            var hosts = _hostsOfClasses.GetOrAdd(test.TestClass, static _ => []);
            if (hosts.Count(host => !host.IsAlive) > 1 || test.OnceCalls.IsWorking)
            {
                return null;
            }

            var exclusive = test.Leases.All.Where(lease => !lease.IsShared).Select(lease => lease.TestBed).Where(MayLoseStartup);
            return new Starter($"The test {test.Identity.DisplayName}", SetUp: null, [.. exclusive]) { Hosts = hosts };
        }

        var scope = SetUpScope.Current;
        if (scope is not { SetUp: { Phase: SetUpPhase.SettingUp, OnceCalls.IsWorking: false } setUp } || scope.Run != _run)
        {
            return null;
        }

        // No other class gets the servers of a fixture that this set-up has started.
        var supplied = _run.Fixtures.Where(fixture => fixture.Owners.IsSupplied);
        var shared = scope.OuterFixtures.Concat(supplied).Select(fixture => fixture.TestBed);
        var testBeds = setUp.Servers.OpenLeases.Select(lease => lease.TestBed).Where(shared.Contains).Where(MayLoseStartup);
        return new Starter($"The set-up of {setUp.Name}", setUp, [.. testBeds]);
    }

    /// <summary>The code that is building an application.</summary>
    /// <param name="Name">The subject of a sentence.</param>
    /// <param name="SetUp">Null for a test.</param>
    /// <param name="TestBeds">The servers that the code has to itself, and that later tests may use.</param>
    private sealed record Starter(string Name, SetUp? SetUp, List<TestBed> TestBeds)
    {
        /// <summary>The applications of a test's class; null for a set-up.</summary>
        public ConcurrentQueue<ApplicationHost>? Hosts { get; init; }
    }

    private sealed record Startup(Starter Starter, TestBed TestBed, ApplicationHost Host, StartupWrites Writes);

    [SuppressMessage("Design", "CA1001", Justification = "Every step that has begun is ended.")]
    private sealed class Check(ApplicationStartups startups, TestBed testBed, Topology topology, TestScope test, StepCleanup cleanup)
        : TestStep
    {
        private List<Startup> _watched = [];
        private ApplicationUse? _use;

        public override Task BeginAsync()
        {
            var ownSetUps = test.Leases.SetUp?.Chain ?? [];
            _watched =
            [
                .. from startup in startups._startups
                   where startup.TestBed == testBed && startup.Host.IsAlive
                   where !ownSetUps.Contains(startup.Starter.SetUp)
                   select startup,
            ];
            if (_watched.Count > 0)
            {
                _use = new ApplicationUse(_watched.Select(startup => startup.Host), () => TestScope.Find(startups._run) == test);
            }

            return Task.CompletedTask;
        }

        public override async Task EndAsync(TestEnd end)
        {
            _use?.Dispose();
            foreach (var startup in _watched.Where(startup => _use!.Includes(startup.Host) && cleanup.CanGoOn))
            {
                var baseline = testBed.Baselines.GetActive(topology);
                if (!testBed.NeedsReplacement && await startup.Writes.AreMissingAsync(baseline).ConfigureAwait(false))
                {
                    end.Problems.Add(new InvalidOperationException(
                        $"{startup.Starter.Name} has started {startup.Host.Name}, so a reset has removed what that application wrote at "
                        + "startup. Call the factory's StartServer() in a set-up that all its tests share, or derive the factory from "
                        + $"WebFixture<Program>. To keep the start at its first use, set {StartupAdvice.Line} on the fixture."));
                    end.IsExplained = true;
                }
            }
        }
    }
}
