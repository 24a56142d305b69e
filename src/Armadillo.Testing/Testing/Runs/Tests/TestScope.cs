using System.Collections.Concurrent;
using System.ComponentModel;
using System.Reflection;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Events;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Hints;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Runs;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// A test from before its class is created until after its cleanup. It supplies the constructor's arguments, and fails the test for what
/// it did to the servers.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TestScope
{
    private readonly AssemblyRun _assemblyRun;
    private readonly ITestRun _run;
    private readonly TestFixtures _fixtures;
    private readonly TestServices _services;
    private readonly ResourceOwner _owner;
    private readonly LocalFailurePoints _failurePoints;
    private readonly AmbientTest _ambient;
    private TestBody? _body;
    private int _attemptCount;

    private TestScope(AssemblyRun assemblyRun, ITestRun run, TestFixtures fixtures)
    {
        _assemblyRun = assemblyRun;
        _run = run;
        _fixtures = fixtures;
        SavedAddresses = new SavedAddresses(assemblyRun, this);
        Leases = new TestLeases(assemblyRun.LeaseQueue, run, this) { SetUp = fixtures.SetUp?.SetUp };
        OnceCalls = new TestOnceCalls(assemblyRun, Leases, run.Test.DisplayName);
        _failurePoints = new LocalFailurePoints(
            assemblyRun.Services.GetRequiredService<TimeProvider>(), NoteOnTimelines, assemblyRun.GetDeadline)
        {
            RunningTest = run,
            IsCallerInRun = static () => AssemblyRun.Current is not null,
        };
        _owner = ResourceOwner.ForTest(run.Test.DisplayName);
        _ambient = new AmbientTest(this, _owner, _failurePoints);
        _services = new TestServices(assemblyRun, fixtures.TestClass, fixtures.Declared, fixtures.Held)
        {
            Own = new(run, _failurePoints.Set, CreateResource),
            FrameworkArguments = fixtures.Arguments,
        };
    }

    /// <summary>Whether the test has got the servers of a fixture so far.</summary>
    public bool UsesServers => Leases.All.Count > 0;

    /// <summary>Whether the test has servers, and needs no reset by its adapter: it has reset each itself, or shares their data.</summary>
    public bool ManagesItsData => UsesServers && Leases.All.All(lease => lease.SharesData || lease.ResetCount > 0);

    /// <summary>How often <see cref="CountAttempt"/> has been called for this test.</summary>
    public int AttemptCount => Volatile.Read(ref _attemptCount);

    /// <summary>
    /// Why the test is reported as skipped if it has failed; <see langword="null"/> when its result counts. In a run that sweeps the suite,
    /// the replays of requests reach the tests' fakes.
    /// </summary>
    public string? ReasonToIgnoreFailures { get => field ?? _assemblyRun.SuiteSweep?.FindReasonToIgnoreFailure(this); private set; }

    /// <summary>The test that the calling code belongs to, in any run; null outside of tests.</summary>
    internal static TestScope? Running =>
        CallerContext.Current is { IsTestCode: true, Test.Scope: TestScope { Leases.HasEnded: false } scope } ? scope : null;

    /// <summary>Whether the calling code comes from a test, which may have ended.</summary>
    internal static bool HasStartedCaller => CallerContext.Current.IsTestCode;

    internal TestLeases Leases { get; }

    internal SavedAddresses SavedAddresses { get; }

    /// <summary>The number of traced requests that the test's own code has sent to each server.</summary>
    internal ConcurrentDictionary<Instance, int> RequestsByServer { get; } = [];

    internal ApplicationStartups Startups => _assemblyRun.Startups;

    internal TestServices Services => _services;

    internal TestOnceCalls OnceCalls { get; }

    internal TestIdentity Identity => _run.Test;

    internal Type TestClass => _fixtures.TestClass;

    /// <summary>The set-up of its class; null when the adapter knows none.</summary>
    internal SetUpScope? SetUp => _fixtures.SetUp;

    internal CancellationToken CancellationToken => _run.CancellationToken;

    /// <summary>
    /// Makes this the test of everything that the calling method runs from here on: its class and its body. Fixtures that this code uses
    /// without having asked for them are then reset, too.
    /// </summary>
    public void Enter() => CallerContext.Current = new CallerContext { Test = _ambient, IsTestCode = true, Owner = _owner };

    /// <summary>
    /// Makes this the test of all code that has entered an earlier scope. This is for the tests of a runner in whose execution context an
    /// adapter cannot call <see cref="Enter"/>.
    /// </summary>
    /// <param name="previous">The scope of the runner's previous test, which has ended.</param>
    public void Follow(TestScope previous)
    {
        ArgumentNullException.ThrowIfNull(previous);
        _ambient.Follow(previous._ambient);
    }

    /// <summary>Notes that the method of the calling test is about to run. A runner that retries runs it again in one scope.</summary>
    public static void CountAttempt()
    {
        if (Running is { } scope)
        {
            Interlocked.Increment(ref scope._attemptCount);
        }
    }

    /// <summary>Adds to the framework's constructor arguments what the framework cannot supply: services and fixtures.</summary>
    /// <param name="supplied">The framework's arguments, one for each parameter; <see langword="null"/> or <see cref="Missing"/> where it has none. Empty when it has none at all.</param>
    /// <returns>One argument for each parameter.</returns>
    /// <exception cref="TestServiceException">An argument cannot be supplied; the message contains the remedy.</exception>
    public object?[] CompleteArguments(IReadOnlyList<object?> supplied)
    {
        ArgumentNullException.ThrowIfNull(supplied);
        var testClass = _fixtures.TestClass;
        _services.FrameworkArguments = supplied;
        return
        [
            .. TestClasses.GetConstructorParameters(testClass).Select((parameter, index) => supplied.ElementAtOrDefault(index) switch
            {
                null or Missing when parameter.HasDefaultValue => parameter.DefaultValue,
                null or Missing => Resolve(parameter.ParameterType),
                var argument => argument,
            }),
        ];
    }

    /// <summary>Returns what a test class asks for in its constructor.</summary>
    /// <param name="type">Type of the parameter.</param>
    /// <exception cref="TestServiceException">No fixture has such a service, or several have one; the message contains the remedy.</exception>
    public object Resolve(Type type) => _services.Resolve(type);

    /// <summary>Checks the set-up of the test. Call it after the constructor and the set-up methods, just before the body.</summary>
    /// <exception cref="InvalidOperationException">The set-up has skipped a seed; the message contains the remedy.</exception>
    public void CheckSetUp()
    {
        // A sweep runs tests again, on other data.
        if (_assemblyRun.SuiteSweep is null)
        {
            _assemblyRun.SetUps.SkippedForTests.ThrowIfSkipped(this);
        }
    }

    /// <summary>
    /// Waits for the body of the test. When an instance crashes and the test does not accept that within a second, this calls
    /// <paramref name="cancel"/>, and abandons a body that has not ended five seconds later. The same goes for a body that ignores the
    /// framework's cancellation.
    /// </summary>
    /// <param name="body">The body.</param>
    /// <param name="cancel">Cancels the test as the framework does after its timeout.</param>
    /// <exception cref="InstanceCrashedException">An instance crashed, and the body did not end by itself.</exception>
    /// <exception cref="TaskCanceledException">The framework cancelled the test, and the body did not end.</exception>
    public Task WaitForBodyAsync(Task body, Action cancel)
    {
        ArgumentNullException.ThrowIfNull(body);
        ArgumentNullException.ThrowIfNull(cancel);
        _body = new TestBody(body, _run, Leases, Deadline.GetClock(_assemblyRun.Services.GetRequiredService<TimeProvider>()));
        return _body.WaitAsync(cancel);
    }

    /// <summary>Ends the test: restores the topologies, finds leftovers, writes the logs, and lets the next test begin. Never throws.</summary>
    /// <param name="outcome">How the body ended.</param>
    /// <param name="failure">The exception of the body; <see langword="null"/> when there was none.</param>
    /// <returns>
    /// Exceptions that fail the test, besides its own. The crash of a server contains the exception of the test and is reported in its place.
    /// </returns>
    public async Task<IReadOnlyList<Exception>> EndAsync(TestOutcome outcome, Exception? failure)
    {
        if (_body is not null)
        {
            // Frameworks do not wait for a test after its timeout. Its servers must not be restored while it still runs.
            await _body.WaitBrieflyAsync().ConfigureAwait(false);
        }

        var end = new TestEnd(outcome, failure);
        if (outcome == TestOutcome.Passed && FindAttemptsWithoutReset() is { } repetition)
        {
            end.Problems.Add(repetition);
        }

        _assemblyRun.FailedStarts.EndTest(this, outcome == TestOutcome.Failed ? end.FailureChain : []);
        if (outcome == TestOutcome.Failed)
        {
            ReportDisposedFixtures();
        }

        var points = _failurePoints.Set.Points;
        await _failurePoints.Set.RemoveAsync(points, CancellationToken.None).ConfigureAwait(false);
        FailurePointResults.Report(points, end, _run);
        _failurePoints.RunningTest = null;
        await Task.WhenAll(_failurePoints.RequestPoints.Select(point => point.StopAsync())).ConfigureAwait(false);
        if (_assemblyRun.SuiteSweep is { } sweep)
        {
            // The replays that follow cannot have caused the failure.
            ReasonToIgnoreFailures = sweep.FindReasonToIgnoreFailure(this);
            var hasFailed = end.Outcome == TestOutcome.Failed;
            await end.Problems.TryAsync(() => Task.Run(() => sweep.EndTestAsync(this, hasFailed, end.Problems))).ConfigureAwait(false);
        }

        SavedAddresses.Report(end);
        await OnceCalls.EndAsync(end.Problems).ConfigureAwait(false);
        await Leases.EndAsync(end, hasRun: true).ConfigureAwait(false);

        // A test that has only created a database on a fixture has no lease, whose steps would have done this.
        RequestPointResults.Report(_failurePoints.RequestPoints, end, _run, mayHaveMissed: false);
        await _services.DisposeAsync(end.Problems).ConfigureAwait(false);
        _owner.End();
        if (end.Problems.All.OfType<InstanceCrashedException>().FirstOrDefault() is { } crash)
        {
            _assemblyRun.CiReport.Annotate("A server crashed", crash, failure, _fixtures.TestClass, _run.Test.MethodName);
        }

        if (failure is not null)
        {
            _assemblyRun.CiReport.AnnotateThrownFindings(failure);
        }

        return end.Problems.All;
    }

    /// <summary>Returns the test that the calling code belongs to; null outside of the tests of a run.</summary>
    internal static TestScope? Find(AssemblyRun? assemblyRun) => Running is { } scope && scope._assemblyRun == assemblyRun ? scope : null;

    /// <summary>Begins a test whose fixtures run: waits for its topologies, checks its requirements, and begins its steps.</summary>
    internal static async Task<TestScope> BeginAsync(
        AssemblyRun assemblyRun, ITestRun run, TestFixtures fixtures, IReadOnlyList<RequirementAttribute> requirements)
    {
        var scope = new TestScope(assemblyRun, run, fixtures);
        foreach (var setUp in scope.Leases.SetUp?.Chain ?? [])
        {
            setUp.HasBegunTest = true;
        }

        var requests = scope.CreateLeaseRequests();
        LibraryWork.Enter();
        try
        {
            await scope.Leases.AcquireAsync(requests, scope._services).ConfigureAwait(false);
            await scope.CheckAsync(requirements).ConfigureAwait(false);
            scope._services.ThrowIfResourceIsAmbiguous(requests.Select(request => request.TestBed));
            await scope.Leases.BeginStepsAsync().ConfigureAwait(false);
            if (scope.Leases.SetUp is { } ofClass)
            {
                assemblyRun.SetUps.Skipped.ThrowIfSkipped(ofClass, [.. scope.Leases.Declared.Select(lease => lease.TestBed)]);
            }

            scope.PublishResources();
            assemblyRun.SuiteSweep?.BeginTest(scope, run.Test);
            return scope;
        }
        catch (Exception e)
        {
            var end = new TestEnd(TestSkippedException.Skips(e) ? TestOutcome.Skipped : TestOutcome.Failed, e);
            await scope.Leases.EndAsync(end, hasRun: false).ConfigureAwait(false);

            // The test fails with the exception that has prevented it.
            foreach (var problem in end.Problems.All)
            {
                run.WriteOutput($"Afterwards: {problem.Message}");
            }

            throw;
        }
    }

    /// <summary>Notes a request that was sent in the context of the test, which only some drivers show.</summary>
    internal void NoteRequest(TestBed testBed, Instance server)
    {
        SavedAddresses.NoteRequest(testBed, server);
        if (ApplicationThreads.Current is null)
        {
            RequestsByServer.AddOrUpdate(server, 1, static (_, count) => count + 1);
        }
    }

    /// <summary>Returns whether the test has had a fixture from its start.</summary>
    internal bool Has(ITopologyFixture fixture) => _fixtures.Declared.Contains(fixture) || _fixtures.Held.Contains(fixture);

    /// <summary>Blocks until the test has the topology of a fixture that it has reached in some other way than through its class.</summary>
    /// <param name="fixture">The fixture.</param>
    /// <param name="testBed">Its topology.</param>
    /// <param name="isPrivate">Whether this test has created the fixture for itself.</param>
    internal void AcquireByFirstUse(ITopologyFixture fixture, TestBed testBed, bool isPrivate)
    {
        // A fresh topology calls OnStartedAsync, which uses the fixture and must not wait for the lease that is waiting for it.
        Task acquired;
        var context = CallerContext.Current;
        CallerContext.Current = context with { IsTestCode = false };
        try
        {
            var isShared = TestAccess.CanShareData(_services.Needs, testBed, fixtures: []);
            acquired = Leases.AcquireByFirstUseAsync(new LeaseRequest(testBed, isShared), isPrivate);
        }
        finally
        {
            CallerContext.Current = context;
        }

        acquired.GetAwaiter().GetResult();
    }

    private List<LeaseRequest> CreateLeaseRequests()
    {
        var requests = new List<LeaseRequest>();
        foreach (var group in _fixtures.Declared.Concat(_fixtures.Held).Concat(_fixtures.PossiblyUsed).GroupBy(fixture => fixture.TestBed))
        {
            // The class that owns a fixture which this test has only found may have disposed it meanwhile.
            if (group.Key is not { } testBed)
            {
                continue;
            }

            var needs = _services.Needs;
            var needsReset = _assemblyRun.SuiteSweep is not null || (!testBed.SharesData && group.Any(testBed.Preparations.HasReset));
            var isIsolated = !needsReset && TestAccess.CanShare(needs, testBed, _fixtures.Declared);
            var isShared = isIsolated || TestAccess.CanShareData(needs, testBed, _fixtures.Declared);
            var isPrecaution = !group.Any(Has);
            if (isPrecaution)
            {
                testBed.NoteTurns(TimeLoss.LeftRunning);
            }

            requests.Add(new LeaseRequest(testBed, isShared) { IsIsolated = isIsolated, IsPrecaution = isPrecaution });
            foreach (var fixture in group)
            {
                fixture.OnLeased(isShared);
            }
        }

        return requests;
    }

    /// <summary>Blocks until an isolated resource exists that a factory has asked for.</summary>
    private object CreateResource(Type type)
    {
        ObjectDisposedException.ThrowIf(Leases.HasEnded, type);
        var (lease, factory) = Leases.All.SelectMany(lease => lease.TestBed.ResourceFactories.Select(factory => (lease, factory)))
            .First(offer => offer.factory.Type == type);

        // Like the resources that exist before the test, it must not be taken for something that the test has created.
        Task<object> creation;
        using (ExecutionContext.IsFlowSuppressed() ? (AsyncFlowControl?)null : ExecutionContext.SuppressFlow())
        {
            creation = Task.Run(() => lease.Steps.Resources.CreateAsync(factory));
        }

        var resource = creation.GetAwaiter().GetResult();
        PublishResources();
        return resource;
    }

    private void PublishResources() =>
        _owner.Resources = [.. Leases.All.SelectMany(lease => lease.Resources).Select(entry => entry.Resource)];

    private async Task CheckAsync(IReadOnlyList<RequirementAttribute> requirements)
    {
        var leases = Leases.All;
        foreach (var requirement in requirements)
        {
            var context = new RequirementContext(
                [.. leases.Select(lease => lease.Topology)], [.. leases.Select(lease => lease.TestBed.Services)])
            {
                IsForAssembly = requirement.IsOnAssembly,
            };
            if (await requirement.FindSkipReasonAsync(context, _run.CancellationToken).ConfigureAwait(false) is { } skipReason)
            {
                throw new TestSkippedException(skipReason);
            }
        }
    }

    /// <summary>The exception of a stored client, or of a disposed application, does not name the cause.</summary>
    private void ReportDisposedFixtures()
    {
        foreach (var fixture in _fixtures.Declared.Union(_fixtures.Held))
        {
            var name = fixture.GetType().Name;
            if (fixture.Owners.ExplainDisposal(this) is { } explanation)
            {
                _run.WriteOutput($"[{name}] {explanation}");
            }
        }
    }

    /// <summary>A retry library for xUnit runs all attempts in one scope, and nothing shows where one ends and the next begins.</summary>
    private InvalidOperationException? FindAttemptsWithoutReset()
    {
        if (AttemptCount < 2 || Leases.All.FirstOrDefault(lease => !lease.SharesData && lease.ResetCount < AttemptCount) is not { } stale)
        {
            return null;
        }

        var remedy = stale.Resources.Count > 0
            ? "Ask for the fixture instead of an isolated resource, and begin the test with await fixture.ResetAsync()."
            : "Begin the test with await fixture.ResetAsync().";
        return new InvalidOperationException(FormattableString.Invariant(
            $"The test has run {AttemptCount} times without a reset, so a retry or a later row has found the data of another. {remedy}"));
    }

    private void NoteOnTimelines(string text)
    {
        foreach (var lease in Leases.All)
        {
            lease.Topology.Events.Append(new Note(text) { Test = _run.Test.DisplayName });
        }
    }
}
