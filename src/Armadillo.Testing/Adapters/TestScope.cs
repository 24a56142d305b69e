using System.ComponentModel;
using System.Reflection;
using Armadillo.Testing.Adapters.Steps;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Adapters;

/// <summary>A test from before its class is created until after its cleanup: supplies the constructor's arguments, and fails the test for what it did to the servers.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TestScope
{
    private readonly AssemblyRun _assemblyRun;
    private readonly ITestRun _run;
    private readonly Type _testClass;
    private readonly TestServices _services;
    private readonly IReadOnlyList<Turn> _turns;
    private readonly Stack<TestStep> _begunSteps = [];
    private readonly LateTurns _lateTurns;
    private readonly ResourceOwner _owner;
    private readonly LocalFailurePoints _failurePoints;
    private TestBody? _body;

    private TestScope(
        AssemblyRun assemblyRun, ITestRun run, Type testClass, IReadOnlyList<ITopologyFixture> fixtures, List<ITopologyFixture> held)
    {
        _assemblyRun = assemblyRun;
        _run = run;
        _testClass = testClass;
        _services = new TestServices(assemblyRun, run, testClass, fixtures);

        // In the same order for all tests, so that two of them never wait for each other.
        _turns =
        [
            .. fixtures.Concat(held).Select(fixture => fixture.TestBed!).Distinct().OrderBy(testBed => testBed.Order)
                .Select(testBed => new Turn(testBed, run, TestResources.CanShare(testClass, testBed, fixtures))),
        ];
        _lateTurns = new LateTurns(assemblyRun, run, _turns);
        _failurePoints = new LocalFailurePoints(
            assemblyRun.Services.GetRequiredService<TimeProvider>(), NoteOnTimelines, assemblyRun.GetDeadline);
        _owner = ResourceOwner.ForTest(run.Test.DisplayName);
        foreach (var fixture in fixtures.Concat(held).Where(one => _turns.Any(turn => turn.TestBed == one.TestBed && !turn.IsShared)))
        {
            fixture.EndSetUp();
        }
    }

    /// <summary>
    /// Makes this the test of everything that the calling method runs from here on: its class and its body. Fixtures that this code uses
    /// without having asked for them are then reset, too.
    /// </summary>
    public void Enter()
    {
        _lateTurns.Enter();
        _owner.Enter();
        _failurePoints.Enter();
    }

    /// <summary>Adds to the framework's constructor arguments what the framework cannot supply: services and fixtures.</summary>
    /// <param name="supplied">The framework's arguments, one for each parameter; <see langword="null"/> or <see cref="Missing"/> where it has none. Empty when it has none at all.</param>
    /// <returns>One argument for each parameter.</returns>
    /// <exception cref="TestServiceException">An argument cannot be supplied; the message contains the remedy.</exception>
    public object?[] CompleteArguments(IReadOnlyList<object?> supplied)
    {
        ArgumentNullException.ThrowIfNull(supplied);
        return
        [
            .. TestClasses.GetConstructorParameters(_testClass).Select((parameter, index) => supplied.ElementAtOrDefault(index) switch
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
    public object Resolve(Type type) => type == typeof(FailurePointSet) ? _failurePoints.Set : _services.Resolve(type);

    /// <summary>
    /// Waits for the body of the test. When an instance crashes and the test does not accept that within a second, the test is
    /// cancelled; when it has not ended five seconds later, it is abandoned. So is a body that ignores the framework's cancellation.
    /// </summary>
    /// <param name="body">The body.</param>
    /// <param name="cancel">Cancels the test as the framework does after its timeout.</param>
    /// <exception cref="InstanceCrashedException">An instance crashed, and the body did not end by itself.</exception>
    /// <exception cref="TaskCanceledException">The framework cancelled the test, and the body did not end.</exception>
    public Task WaitForBodyAsync(Task body, Action cancel)
    {
        ArgumentNullException.ThrowIfNull(body);
        ArgumentNullException.ThrowIfNull(cancel);
        _body = new TestBody(body, _run, [.. _turns.Select(turn => turn.Topology)], _assemblyRun.Services.GetRequiredService<TimeProvider>());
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
        var points = _failurePoints.Set.Points;
        await _failurePoints.Set.RemoveAsync(points, CancellationToken.None).ConfigureAwait(false);
        FailurePointResults.Report(points, end);
        await _lateTurns.EndAsync(end).ConfigureAwait(false);
        foreach (var step in _begunSteps)
        {
            await end.Problems.TryAsync(() => step.ExamineAsync(end)).ConfigureAwait(false);
        }

        await EndStepsAsync(end).ConfigureAwait(false);
        _owner.End();
        if (end.Problems.All.OfType<InstanceCrashedException>().FirstOrDefault() is { } crash)
        {
            _assemblyRun.CiReport.Annotate("A server crashed", crash, failure, _testClass, _run.Test.MethodName);
        }

        return end.Problems.All;
    }

    /// <summary>Begins the steps of a test whose fixtures run.</summary>
    internal static async Task<TestScope> BeginAsync(
        AssemblyRun assemblyRun,
        ITestRun run,
        Type testClass,
        IReadOnlyList<ITopologyFixture> fixtures,
        IEnumerable<ITopologyFixture> heldFixtures,
        IReadOnlyList<RequirementAttribute> requirements)
    {
        var scope = new TestScope(assemblyRun, run, testClass, fixtures, [.. heldFixtures]);
        LibraryWork.Enter();
        try
        {
            foreach (var step in scope.GetSteps(requirements))
            {
                scope._begunSteps.Push(step);
                await step.BeginAsync().ConfigureAwait(false);
            }

            return scope;
        }
        catch (Exception e)
        {
            var end = new TestEnd(e is TestSkippedException ? TestOutcome.Skipped : TestOutcome.Failed, e);
            await scope.EndStepsAsync(end).ConfigureAwait(false);

            // The test fails with the exception that has prevented it.
            foreach (var problem in end.Problems.All)
            {
                run.WriteOutput($"Afterwards: {problem.Message}");
            }

            throw;
        }
    }

    /// <summary>
    /// The lifetime of a test. A step begins when those above it have begun, and ends when those below it have ended: first faults are
    /// healed, then what the test owns is removed, then the servers are reset, then whatever is left counts as left over.
    /// </summary>
    private IEnumerable<TestStep> GetSteps(IReadOnlyList<RequirementAttribute> requirements) =>
    [
        .. _turns,
        new RequirementCheck(_turns, _run, requirements),
        .. _turns.Select(turn => new TestMark(turn)),
        .. _turns.Select(turn => new FailureReport(turn)),
        .. _turns.Select(turn => new QuietServers(turn)),
        .. _turns.Select(turn => new RememberedState(turn)),
        .. _turns.Select(turn => new UsageGrowth(turn)),
        .. _turns.Select(turn => new Findings(turn)),
        .. _turns.Select(turn => new CrashFailure(turn)),
        .. _turns.Select(turn => new FaultResults(turn)),
        .. _turns.Select(turn => new Leftovers(turn)),
        .. _turns.Select(turn => new LeaderState(turn)),
        .. _turns.Select(turn => new BaselineReset(turn)),
        .. _turns.Select(turn => new ClientState(turn)),
        new TestResources(_turns, _run, _testClass, _services),
        .. _turns.Select(turn => new ServerState(turn)),
        .. _turns.Select(turn => new FailurePointResults(turn)),
    ];

    private void NoteOnTimelines(string text)
    {
        foreach (var turn in _turns)
        {
            turn.Topology.Events.Append(new Note(text) { Test = _run.Test.DisplayName });
        }
    }

    private async Task EndStepsAsync(TestEnd end)
    {
        while (_begunSteps.TryPop(out var step))
        {
            await end.Problems.TryAsync(() => step.EndAsync(end)).ConfigureAwait(false);
        }
    }
}
