using System.Diagnostics;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.TestBeds;
using Armadillo.Testing.TestLifetime;

namespace Armadillo.Testing.Fixtures;

/// <summary>Gives code the topology of a fixture: starts it at the first use, and ties it to the test that is using it.</summary>
internal sealed class FixtureAccess
{
    private readonly FixtureDefinition _definition;

    /// <summary>The test that has created the fixture for itself; null when other tests may reach the fixture.</summary>
    private readonly TestScope? _owningTest;
    private ResourceOwner _setUp = ResourceOwner.ForSetUp();

    /// <summary>Whether code has asked for the servers themselves, and not only for isolated resources on them.</summary>
    private volatile bool _areServersUsed;

    /// <summary>Whether a test has had a lease, or code has asked for a reset.</summary>
    private volatile bool _isLookedAfter;

    /// <summary>How many tests of the run had begun when code outside of tests asked for the servers; -1 before that.</summary>
    private int _testCountAtUse = -1;

    public FixtureAccess(FixtureDefinition definition)
    {
        _definition = definition;
        Host = new FixtureHost(definition);
        if (TestScope.Find(AssemblyRun.Current) is { } test && !IsFillingSharedField())
        {
            _owningTest = test;
        }
    }

    public FixtureHost Host { get; }

    public bool AreServersUsed => _areServersUsed;

    /// <summary>Whether a test that uses the fixture without having asked for it must have the topology to itself.</summary>
    public bool NeedsLease => Host.State == FixtureState.Running && (_areServersUsed || !_definition.SharesEqualServers);

    /// <summary>The test that the calling code belongs to; null outside of tests, and without an adapter.</summary>
    public TestScope? CurrentTest => TestScope.Find(Host.AssemblyRun);

    /// <summary>Returns the topology. Blocks until it runs, and until the calling test has it.</summary>
    /// <param name="usesServers">Whether the caller gets the servers themselves, and not only isolated resources on them.</param>
    public TestBed Use(bool usesServers)
    {
        if (Host.State != FixtureState.Running || (usesServers && !_areServersUsed) || IsLeaseMissing())
        {
            // A debugger that evaluates a property stops here instead of starting servers.
            Debugger.NotifyOfCrossThreadDependency();
        }

        Host.Register();
        if (usesServers)
        {
            NoteServersUsed();
        }

        if (!Host.IsCallerStarting && Host.State != FixtureState.Running)
        {
            Host.StartAsync(needsOwnServers: _areServersUsed && CurrentTest is null)
                .WaitAsync(CurrentTest?.CancellationToken ?? CancellationToken.None).GetAwaiter().GetResult();
        }

        var testBed = GetTestBed();
        if (ResourceOwner.Current is null or { IsSettingUp: true })
        {
            Volatile.Read(ref _setUp).Enter();
        }

        if (!Host.IsCallerStarting)
        {
            AcquireLease(testBed);
        }

        if (usesServers)
        {
            ApplicationHosts.NoteUse(testBed.Topology.Activity.Key);
        }

        return testBed;
    }

    /// <summary>Returns the topology of a fixture whose servers have started.</summary>
    public TestBed GetTestBed()
    {
        if (Host.TestBed is { } testBed)
        {
            return testBed;
        }

        if (Host.State == FixtureState.Starting)
        {
            throw new InvalidOperationException(
                $"{_definition.Name} is starting; its topology is available in OnStartedAsync and in tests.");
        }

        throw new ObjectDisposedException(_definition.Name, $"{_definition.Name} was disposed; its topology is stopped.");
    }

    /// <summary>Blocks until the calling test has the topology, if it needs that.</summary>
    /// <returns>The lease of the calling test; null when it has none, or the caller is no test.</returns>
    public TopologyLease? AcquireLease(TestBed testBed)
    {
        if (CurrentTest is not { } test)
        {
            return null;
        }

        if (NeedsLease)
        {
            OnLeased(isShared: false);
            test.AcquireByFirstUse(_definition.Fixture, testBed, isPrivate: test == _owningTest);
        }

        return test.Leases.Find(testBed);
    }

    public void NoteServersUsed()
    {
        _areServersUsed = true;
        if (CurrentTest is null)
        {
            Interlocked.CompareExchange(ref _testCountAtUse, Host.AssemblyRun?.TestCount ?? 0, -1);
        }
    }

    public void NoteRequestedReset() => _isLookedAfter = true;

    public void OnLeased(bool isShared)
    {
        _isLookedAfter = true;
        if (!isShared)
        {
            // A test with exclusive access is about to use the fixture, so the set-up of its class is complete.
            Interlocked.Exchange(ref _setUp, ResourceOwner.ForSetUp()).End();
        }
    }

    /// <summary>Warns, once, when tests may have used the servers although none had a lease on them.</summary>
    public void ReportIfUntied()
    {
        var testCountAtUse = Volatile.Read(ref _testCountAtUse);
        if (_isLookedAfter || testCountAtUse < 0 || Host is not { AssemblyRun: { } run, TestBed: not null }
            || run.TestCount == testCountAtUse)
        {
            return;
        }

        _isLookedAfter = true;
        run.Warn(
            $"[{_definition.Name}] warning: its address was read outside of tests, and no test could be tied to it, so its servers were "
            + "never reset or checked. Ask for the fixture in the constructor of each test class that uses it, keep it in a field of "
            + "the class or of one of its fixtures, or call its ResetAsync before each test.");
    }

    /// <summary>Returns whether the fixture is created for a static field or a cache, where later tests find it too.</summary>
    private static bool IsFillingSharedField() => Array.Exists(new StackTrace().GetFrames(), frame => frame.GetMethod() is { } method
        && (method.Name is ".cctor" or "GetOrAdd" || method.DeclaringType?.Name is "Lazy`1" or nameof(LazyInitializer)));

    private bool IsLeaseMissing() =>
        NeedsLease && CurrentTest is { } test && Host.TestBed is { } testBed && test.Leases.Find(testBed) is null;
}
