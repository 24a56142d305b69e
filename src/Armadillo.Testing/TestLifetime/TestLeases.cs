using Armadillo.Testing.Adapters.Steps;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Adapters;

/// <summary>
/// The turns of a test on fixtures that it uses without having asked for them, such as one in a static field. The first use waits for the
/// turn, so that these fixtures are reset like all others.
/// </summary>
/// <param name="assemblyRun">The run that the fixtures must belong to.</param>
/// <param name="run">The test.</param>
/// <param name="held">The turns that the test has from the beginning.</param>
internal sealed class LateTurns(AssemblyRun assemblyRun, ITestRun run, IReadOnlyList<Turn> held)
{
    private static readonly AsyncLocal<LateTurns?> _current = new();

    private readonly Lock _lock = new();
    private readonly Dictionary<TestBed, LateTurn> _turns = [];
    private readonly List<Exception> _problems = [];
    private bool _hasEnded;

    /// <summary>Returns those of the test that the calling code belongs to; null outside of the tests of a run.</summary>
    public static LateTurns? Find(AssemblyRun? assemblyRun) =>
        _current.Value is { _hasEnded: false } turns && turns.Run == assemblyRun ? turns : null;

    private AssemblyRun Run => assemblyRun;

    /// <summary>Makes these the turns of everything that the caller calls.</summary>
    public void Enter() => _current.Value = this;

    /// <summary>Returns the turn that the test has on a topology; null when it has none.</summary>
    public Turn? FindTurn(TestBed testBed)
    {
        lock (_lock)
        {
            return held.FirstOrDefault(turn => turn.TestBed == testBed) ?? _turns.GetValueOrDefault(testBed)?.Turn;
        }
    }

    /// <summary>Blocks until the test has its turn on a topology.</summary>
    public void Take(TestBed testBed)
    {
        LateTurn? turn;
        lock (_lock)
        {
            if (_hasEnded || held.Any(other => other.TestBed == testBed))
            {
                return;
            }

            if (!_turns.TryGetValue(testBed, out turn))
            {
                var mayDeadlock = held.Select(other => other.TestBed).Concat(_turns.Keys).Any(other => other.Order > testBed.Order);
                var first = new Turn(testBed, run, isShared: false) { WaitTimeout = mayDeadlock ? testBed.Options.CleanupTimeout : null };
                var steps = new Stack<TestStep>();
                turn = _turns[testBed] = new LateTurn(first, steps, Task.Run(() => BeginAsync(first, steps)));
            }
        }

        turn.Begun.GetAwaiter().GetResult();
    }

    /// <summary>Ends the turn on the topology of a fixture that the test disposes itself.</summary>
    public async Task ReturnAsync(TestBed testBed)
    {
        LateTurn? turn;
        lock (_lock)
        {
            _turns.Remove(testBed, out turn);
        }

        var end = new TestEnd(TestOutcome.Passed, failure: null);
        await (turn?.EndAsync(end) ?? Task.CompletedTask).ConfigureAwait(false);
        lock (_lock)
        {
            _problems.AddRange(end.Problems.All);
        }
    }

    /// <summary>Ends all turns. Code that the test has left running takes no more.</summary>
    public async Task EndAsync(TestEnd end)
    {
        List<LateTurn> turns;
        lock (_lock)
        {
            _hasEnded = true;
            turns = [.. _turns.Values];
            _turns.Clear();
            _problems.ForEach(end.Problems.Add);
        }

        foreach (var turn in turns)
        {
            await turn.EndAsync(end).ConfigureAwait(false);
        }
    }

    private static async Task BeginAsync(Turn turn, Stack<TestStep> begunSteps)
    {
        // A fresh topology calls OnStartedAsync, which uses the fixture.
        _current.Value = null;
        LibraryWork.Enter();
        TestStep[] steps =
        [
            turn,
            new TestMark(turn),
            new RememberedState(turn),
            new FaultResults(turn),
            new LeaderState(turn),
            new BaselineReset(turn),
            new ClientState(turn),
            new ServerState(turn),
            new FailurePointResults(turn),
        ];
        foreach (var step in steps)
        {
            begunSteps.Push(step);
            await step.BeginAsync().ConfigureAwait(false);
        }
    }

    private sealed record LateTurn(Turn Turn, Stack<TestStep> Steps, Task Begun)
    {
        public async Task EndAsync(TestEnd end)
        {
            // The test has got the exception of a failed begin.
            await Task.WhenAny(Begun).ConfigureAwait(false);
            while (Steps.TryPop(out var step))
            {
                await end.Problems.TryAsync(() => step.EndAsync(end)).ConfigureAwait(false);
            }
        }
    }
}
