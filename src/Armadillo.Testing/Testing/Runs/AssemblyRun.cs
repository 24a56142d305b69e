using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.ComponentModel;
using System.Diagnostics;
using System.Reflection;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.ContinuousIntegration;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.ForeignServers;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Runs;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// One run of the tests of one assembly: its services, its fixtures and the topologies that they share. An adapter creates it,
/// enters it, and runs the tests inside.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AssemblyRun : IAsyncDisposable
{
    // Test frameworks create fixtures without passing them anything, so the run flows with the execution context.
    private static readonly AsyncLocal<AssemblyRun?> _current = new();

    private readonly long _startTimestamp = Stopwatch.GetTimestamp();
    private readonly ServiceProvider _services;
    private readonly TestOptions _options;
    private readonly ConcurrentDictionary<string, bool> _shownWarnings = [];
    private readonly TestFixtureStarter _testFixtures;

    /// <summary>All fixtures that were created during the run and have not been stopped.</summary>
    private ImmutableList<ITopologyFixture> _fixtures = [];
    private int _testCount;

    /// <summary>Creates the run with its services.</summary>
    /// <param name="writeProgress">Shows a line outside of any test: the progress of a start, important log lines.</param>
    /// <param name="servicesType">The class that the assembly attribute names; it must implement <see cref="IAssemblyServices"/>. Default: none.</param>
    /// <param name="configure">Adds the adapter's own services. Default: none.</param>
    /// <exception cref="InvalidOperationException">The class does not implement <see cref="IAssemblyServices"/>.</exception>
    public AssemblyRun(Action<string> writeProgress, Type? servicesType = null, Action<IServiceCollection>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(writeProgress);
        ThreadPoolMinimum.Raise();
        WriteProgress = writeProgress;
        var collection = new ServiceCollection().AddArmadillo();
        // These belong to a topology, and the assembly has none of its own.
        collection.RemoveAll<ITopologyAccessor>().RemoveAll<IFaults>().RemoveAll<ICrashReports>();
        var ofLibrary = collection.ToList();
        configure?.Invoke(collection);
        if (servicesType is not null)
        {
            (Activator.CreateInstance(servicesType) as IAssemblyServices
                ?? throw new InvalidOperationException($"{servicesType} is the value of Services in the assembly attribute, but does not implement {nameof(IAssemblyServices)}."))
                .ConfigureServices(collection);
        }

        Container = new ServiceContainer(collection, ofLibrary);
        _services = Container.Services;
        var time = _services.GetRequiredService<TimeProvider>();
        _options = TryConfigure(() => _services.GetRequiredService<IOptions<TestOptions>>().Value) ?? new TestOptions();
        Pool = new Pool(new PoolScheduler(GetIdleLimit(_options), () => GetFreeMemory()), time, WarnOnce);
        Admission = new StartAdmission(time, () => GetFreeMemory(), Pool.TryFreeMemoryAsync);

        // CI services recognize a command only at the beginning of a line, and the runner may be in the middle of one.
        CiReport = new CiReport(
            Environment.GetEnvironmentVariable,
            static line => ConsoleLine.WriteAlways(Environment.NewLine + line),
            time);
        EndedHandovers = new EndedHandovers(WarnOnce);
        FailedStarts = new FailedStarts(WarnOnce);
        ReusedApplications = new ReusedApplications(_services, Pool);
        SharedFixtures = new FixtureCache(_services) { IsForAssembly = true };
        SuiteSweep = CreateSuiteSweep();
        SetUps = new RunSetUps(this);
        OwnFixtures = new AssemblyWideFixtures(this);
        Startups = new ApplicationStartups(this);
        _testFixtures = new TestFixtureStarter(this);
        ApplicationHosts.Built += NotePossibleClient;
    }

    /// <summary>The run that the calling code belongs to; <see langword="null"/> outside of a run.</summary>
    public static AssemblyRun? Current => _current.Value;

    /// <summary>Whether tests have no time limit, because their servers are being debugged (option PauseForDebugger).</summary>
    public bool IsDebugging => _services.GetRequiredService<IOptions<ArmadilloOptions>>().Value.PauseForDebugger != DebuggerPause.Never;

    /// <summary>The assembly whose attributes and test classes apply to the fixtures. Default: that of each fixture.</summary>
    public Assembly? TestAssembly { get; init; }

    internal Action<string> WriteProgress { get; }

    /// <summary>Null unless the setting <see cref="ArmadilloOptions.Sweep"/> asks for it.</summary>
    internal ISuiteSweep? SuiteSweep { get; }

    /// <summary>Whether the adapter honors <see cref="TestScope.ReasonToIgnoreFailures"/>.</summary>
    internal bool CanSweepSuite { get; init; } = true;

    /// <summary>Shows a warning that belongs to no test. Runners hide the progress by default, so it goes to the console.</summary>
    internal Action<string> Warn { get; init; } = ConsoleLine.WriteAlways;

    /// <summary>Returns the free memory in bytes.</summary>
    internal Func<long> GetFreeMemory { get => field ?? Admission.Ledger.GetFreeHostMemory; set; }

    internal IServiceProvider Services => _services;

    internal ServiceContainer Container { get; }

    internal ILoggerFactory LoggerFactory => _services.GetRequiredService<ILoggerFactory>();

    internal Pool Pool { get; }

    internal EndedHandovers EndedHandovers { get; }

    internal FailedStarts FailedStarts { get; }

    internal ReusedApplications ReusedApplications { get; }

    /// <summary>Whether the settings of the run let pools grow. A fixture can also set that for itself.</summary>
    internal bool HasPools => _options.PoolSize > 1;

    internal LeaseQueue LeaseQueue { get; } = new();

    internal RunSetUps SetUps { get; }

    internal AssemblyWideFixtures OwnFixtures { get; }

    internal StartedFixtures StartedFixtures { get; } = new();

    internal SkippedSeeds SkippedSeeds { get; } = new();

    internal ApplicationStartups Startups { get; }

    /// <summary>How many tests have begun.</summary>
    internal int TestCount => Volatile.Read(ref _testCount);

    internal StartAdmission Admission { get; }

    internal CiReport CiReport { get; }

    internal ServerUses ServerUses { get; } = new();

    internal TimeSummary TimeSummary { get; } = new();

    /// <summary>Whether the run has begun to stop its topologies.</summary>
    internal bool HasEnded { get; private set; }

    /// <summary>The fixtures that the framework does not create.</summary>
    internal FixtureCache SharedFixtures { get; }

    /// <summary>All fixtures of the run that have not stopped.</summary>
    internal IReadOnlyList<ITopologyFixture> Fixtures => _fixtures;

    /// <summary>Makes this the run of everything that the caller calls, until the result is disposed.</summary>
    public IDisposable Enter()
    {
        var previous = _current.Value;
        _current.Value = this;
        return new Disposal(() => _current.Value = previous);
    }

    /// <summary>
    /// Starts the fixtures that test classes ask for in their constructors without declaring them to the framework, in parallel as
    /// far as memory allows. They live until the assembly ends. Errors are reported to the tests that need them.
    /// </summary>
    /// <param name="testClasses">The classes whose tests will run.</param>
    public void Prewarm(IEnumerable<Type> testClasses)
    {
        ArgumentNullException.ThrowIfNull(testClasses);
        foreach (var type in testClasses.SelectMany(TestClasses.GetUndeclaredFixtures).Distinct()
            .Where(type => !ReusedApplications.Includes(type)))
        {
            _ = SharedFixtures.StartAsync(type);
        }
    }

    /// <summary>
    /// Begins a test: starts its fixtures, waits for their topologies, checks its requirements, and remembers the state of the servers.
    /// </summary>
    /// <param name="run">The test.</param>
    /// <param name="testClass">Its class.</param>
    /// <param name="arguments">What the framework would pass to the constructor of the class, fixtures included.</param>
    /// <param name="requirements">The requirements on the method. Those on the class and the assembly are added.</param>
    /// <returns>The scope of the test; call its EndAsync after the body.</returns>
    /// <exception cref="TestSkippedException">A requirement is not met.</exception>
    /// <exception cref="TopologyUnusableException">Its topology became unusable in an earlier test.</exception>
    public async Task<TestScope> BeginAsync(
        ITestRun run, Type testClass, IReadOnlyList<object?> arguments, IEnumerable<RequirementAttribute> requirements)
    {
        ArgumentNullException.ThrowIfNull(run);
        ArgumentNullException.ThrowIfNull(testClass);
        ArgumentNullException.ThrowIfNull(arguments);
        ArgumentNullException.ThrowIfNull(requirements);
        CiReport.SetTestAssembly(testClass);
        if (SuiteSweep is not null && !CanSweepSuite)
        {
            throw new NotSupportedException(
                "The setting Sweep (ARMADILLO_SWEEP) works with xUnit and NUnit, but not with this test framework. Remove the setting, "
                + "and call SweepRacesAsync or SweepLostResponsesAsync in a test.");
        }

        List<RequirementAttribute> allRequirements = [.. requirements, .. TestClasses.GetRequirements(testClass)];
        var setUp = SetUps.Find(testClass);
        SetUpScope.Leave();
        TestFixtures fixtures;
        try
        {
            // A cancelled run goes on to dispose its fixtures, which ends their starts.
            fixtures = await _testFixtures.StartAsync(testClass, arguments, setUp).WaitAsync(run.CancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!run.CancellationToken.IsCancellationRequested)
        {
            SkipIfToolIsMissing(allRequirements);
            CiReport.Annotate("Servers could not be started", e, seen: null, testClass, run.Test.MethodName);
            throw;
        }

        // Not earlier, because a fixture may install the tool.
        SkipIfToolIsMissing(allRequirements);
        Interlocked.Increment(ref _testCount);
        return await TestScope.BeginAsync(this, run, fixtures, allRequirements).ConfigureAwait(false);
    }

    /// <summary>Returns why a <see cref="RequiresToolAttribute"/> would skip a test at this moment, or null.</summary>
    /// <param name="testClass">The class of the test.</param>
    /// <param name="method">Its method; <see langword="null"/> when it has none.</param>
    public static string? FindMissingTool(Type testClass, MethodInfo? method)
    {
        ArgumentNullException.ThrowIfNull(testClass);
        ICustomAttributeProvider?[] places = [method, testClass, testClass.Assembly];
        return FindMissingTool(places.SelectMany(place => place?.GetCustomAttributes(typeof(RequiresToolAttribute), inherit: true) ?? []));
    }

    /// <summary>Returns whether a class can begin without waiting for a place in the pool of one of its applications.</summary>
    /// <param name="testClass">A class that gets its own instances of the fixtures in its constructor.</param>
    /// <param name="runningClasses">The other such classes that have begun and not ended.</param>
    public bool HasPlaceFor(Type testClass, IEnumerable<Type> runningClasses)
    {
        ArgumentNullException.ThrowIfNull(testClass);
        ArgumentNullException.ThrowIfNull(runningClasses);
        var running = runningClasses.SelectMany(TestClasses.GetUndeclaredFixtures).ToList();
        return !TestClasses.GetUndeclaredFixtures(testClass)
            .Where(type => TestClasses.HasApplication(type) && !ReusedApplications.Includes(type))
            .Any(type => running.Count(other => other == type) >= _options.PoolSize);
    }

    /// <summary>Stops everything that is still running.</summary>
    /// <exception cref="AggregateException">Several errors happened; all are included.</exception>
    public async ValueTask DisposeAsync()
    {
        // Fixtures return their shared topologies first. The services go last, because everything uses them.
        var problems = new Problems();
        HasEnded = true;
        ApplicationHosts.Built -= NotePossibleClient;
        Startups.Dispose();
        if (SuiteSweep is { } sweep && CanSweepSuite)
        {
            await problems.TryAsync(() => Task.Run(() => sweep.EndRunAsync(problems))).ConfigureAwait(false);
        }

        await SharedFixtures.StopAsync(problems).ConfigureAwait(false);
        await ReusedApplications.StopAsync(problems).ConfigureAwait(false);
        await OwnFixtures.StopAsync(problems).ConfigureAwait(false);
        await StopRemainingFixturesAsync(problems).ConfigureAwait(false);
        await Pool.StopAsync<PooledTestBed>(problems).ConfigureAwait(false);
        await problems.TryAsync(() => _services.DisposeAsync().AsTask()).ConfigureAwait(false);
        CiReport.WriteSummary();
        ServerUses.DescribeUnused().ForEach(Warn);
        DescribeTime().ForEach(ConsoleLine.Write);
        problems.ThrowIfAny();
    }

    /// <summary>Returns the lines that say where the run has lost time so far.</summary>
    internal List<string> DescribeTime() => TimeSummary.Describe(Stopwatch.GetElapsedTime(_startTimestamp));

    /// <summary>Returns when a wait ends that belongs to no topology.</summary>
    internal Deadline GetDeadline(TimeSpan timeout) => IsDebugging || timeout == Timeout.InfiniteTimeSpan ? Deadline.Never : Deadline.After(
        timeout * _services.GetRequiredService<IOptions<ArmadilloOptions>>().Value.TimeoutMultiplier,
        _services.GetRequiredService<TimeProvider>());

    /// <summary>An application may ask for an address only during a request, which is recorded only if its test has the servers.</summary>
    internal bool NeedsLease(ITopologyFixture fixture) => fixture.NeedsLease || (SuiteSweep is not null && fixture.IsRunning);

    /// <summary>Returns the running fixtures that belong to a scope, to one around it, or to the run.</summary>
    /// <param name="scope">The scope; null for a test without one.</param>
    /// <param name="assembly">The assembly of its tests.</param>
    internal List<ITopologyFixture> FindOwnedFixtures(SetUpScope? scope, Assembly assembly)
    {
        var owned = _fixtures.FindAll(fixture => fixture.Owners.Includes(scope));
        var ofAssembly = owned.Where(fixture => fixture.IsRunning && AssemblyWideFixtures.ListTypes(assembly).Contains(fixture.GetType()));
        return [.. ofAssembly.Union(owned.Where(NeedsLease))];
    }

    /// <summary>Describes a class for the pool; null while the suite is swept, which uses no pool.</summary>
    /// <param name="testClass">The class.</param>
    /// <param name="fixtures">The fixtures of the class, of which some may be running.</param>
    /// <param name="isBeforeTest">Whether a test follows their start directly.</param>
    /// <param name="blocksWorker">See <see cref="RequestingClass.BlocksWorker"/>.</param>
    /// <param name="mayAwait">See <see cref="RequestingClass.MayAwait"/>.</param>
    internal RequestingClass? DescribeClass(
        Type testClass, IEnumerable<ITopologyFixture> fixtures, bool isBeforeTest, bool blocksWorker = false, bool mayAwait = false)
    {
        if (SuiteSweep is not null)
        {
            return null;
        }

        return new RequestingClass
        {
            CanShare = testBed => testBed.SharesData || TestAccess.MayShare(testClass, testBed),
            TestBeds = [.. fixtures.Select(fixture => fixture.TestBed).OfType<TestBed>()],
            IsBeforeTest = isBeforeTest,
            BlocksWorker = blocksWorker,
            MayAwait = mayAwait,
        };
    }

    internal void WarnOnce(string text)
    {
        if (_shownWarnings.TryAdd(text, true))
        {
            Warn(text);
        }
    }

    internal void Add(ITopologyFixture fixture) => ImmutableInterlocked.Update(ref _fixtures, all => all.Add(fixture));

    internal void Remove(ITopologyFixture fixture)
    {
        ImmutableInterlocked.Update(ref _fixtures, all => all.Remove(fixture));
        StartedFixtures.Remove(fixture);
    }

    private static string? FindMissingTool(IEnumerable<object> requirements) =>
        requirements.OfType<RequiresToolAttribute>().Select(tool => tool.FindSkipReason()).FirstOrDefault(reason => reason is not null);

    private static int GetIdleLimit(TestOptions options) =>
        options.PoolSize > 1 ? Math.Min(options.MaxIdleTopologies, options.PoolSize) : options.MaxIdleTopologies;

    private static void SkipIfToolIsMissing(List<RequirementAttribute> requirements)
    {
        if (FindMissingTool(requirements) is { } reason)
        {
            throw new TestSkippedException(reason);
        }
    }

    /// <summary>The code that builds an application can give it the address of any servers that it knows, without a trace.</summary>
    private void NotePossibleClient(ApplicationHost host)
    {
        var test = TestScope.Find(this);
        var setUp = test is null ? SetUpScope.Current : test.SetUp;
        var fixtures = setUp?.Run == this ? setUp.KnownFixtures : [];
        var testBeds = fixtures.Select(fixture => fixture.TestBed).Concat(test?.Leases.All.Select(lease => lease.TestBed) ?? []);
        foreach (var testBed in testBeds.OfType<TestBed>().Distinct())
        {
            testBed.Topology.Activity.AddPossibleHost(host);
        }
    }

    private ISuiteSweep? CreateSuiteSweep() => TryConfigure(() =>
    {
        var options = _services.GetRequiredService<IOptions<ArmadilloOptions>>().Value;
        return options.SweepsSuite ? SuiteSweeps.Create(this, options) : null;
    });

    private static T? TryConfigure<T>(Func<T?> configure)
        where T : class
    {
        try
        {
            return configure();
        }
        catch (Exception e) when (e is ConfigurationException or OptionsValidationException)
        {
            // Each test that needs the settings fails with this.
            return null;
        }
    }

    /// <summary>
    /// Stops the fixtures that nobody has disposed, and reports what no test has seen. A later fixture may use an earlier one.
    /// </summary>
    private async Task StopRemainingFixturesAsync(Problems problems)
    {
        foreach (var fixture in _fixtures.Reverse())
        {
            if (fixture.TestBed is not { } testBed)
            {
                await problems.TryAsync(fixture.CancelStartAsync).ConfigureAwait(false);
                continue;
            }

            if (testBed.TakeUnreportedCrash() is { } crash)
            {
                problems.Add(crash);
            }

            await problems.TryAsync(fixture.StopAsync).ConfigureAwait(false);
        }
    }
}
