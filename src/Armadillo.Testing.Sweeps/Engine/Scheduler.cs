namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Decides about one run of a sweep. It is a state machine that takes events and returns commands, without a clock, I/O or a second
/// thread. <see cref="Observe"/> updates the state. <see cref="Run"/> is the flow, written as an iterator that yields what it waits for.
/// </summary>
internal abstract class Scheduler(SweepTiming timing)
{
    private readonly Stack<IEnumerator<Wait>> _flows = [];
    private List<SweepCommand> _commands = [];
    private Func<bool>? _condition;
    private int _timerNumber;
    private bool _hasTimerElapsed;

    /// <summary>What a timer has decided in this run, where no event could.</summary>
    public HashSet<string> TimerDecisions { get; } = [];

    protected SweepTiming Timing => timing;

    /// <summary>The time of the current event.</summary>
    protected TimeSpan Now { get; private set; }

    public IReadOnlyList<SweepCommand> Handle(SweepEvent happened)
    {
        Now = happened.At;
        _commands = [];
        switch (happened)
        {
            case SweepEvent.RunStarted:
                _flows.Push(Run().GetEnumerator());
                break;
            case SweepEvent.TimerElapsed timer:
                _hasTimerElapsed |= timer.Number == _timerNumber;
                break;
            default:
                Observe(happened);
                break;
        }

        Advance();
        return _commands;
    }

    public static Wait Until(Func<bool> condition, TimeSpan? timeout = null) => new(condition, timeout, Flow: null);

    public static Wait Pause(TimeSpan duration) => Until(static () => false, duration);

    /// <summary>Runs a part of the flow.</summary>
    public static Wait Do(IEnumerable<Wait> flow) => new(Condition: null, Timeout: null, flow);

    protected abstract void Observe(SweepEvent happened);

    protected abstract IEnumerable<Wait> Run();

    protected void Emit(SweepCommand command) => _commands.Add(command);

    private void Advance()
    {
        while (_flows.TryPeek(out var flow) && (_condition is null || _hasTimerElapsed || _condition()))
        {
            (_condition, _hasTimerElapsed) = (null, false);
            _timerNumber++;
            if (!flow.MoveNext())
            {
                _flows.Pop().Dispose();
            }
            else if (flow.Current.Flow is { } part)
            {
                _flows.Push(part.GetEnumerator());
            }
            else if (!flow.Current.Condition!() && !(flow.Current.Timeout <= TimeSpan.Zero))
            {
                _condition = flow.Current.Condition;
                if (flow.Current.Timeout is { } timeout)
                {
                    Emit(new SweepCommand.SetTimer(_timerNumber, timeout));
                }
            }
        }
    }

    /// <summary>What a flow waits for. Afterwards it tests the condition again to learn whether the timeout has decided.</summary>
    public sealed record Wait(Func<bool>? Condition, TimeSpan? Timeout, IEnumerable<Wait>? Flow);
}
