using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Tests.Simulation;

/// <summary>What a simulated request does to a table, which holds one value.</summary>
internal enum Verb
{
    Read,
    Write,
    Lock,
    Unlock,
}

internal sealed record Statement(Verb Verb, string Table)
{
    public string Name => $"{Verb} {Table}";
}

/// <summary>
/// Runs a scheduler against actions, a server with locks and a poller, in virtual time and with random delays. An action is a list of
/// stages, and sends the statements of a stage in parallel. A write stores who has written, and everything that this action has read.
/// </summary>
internal sealed class SimulatedSystem(IReadOnlyList<Statement[][]> actions, Random random)
{
    public static readonly Statement Poll = new(Verb.Read, "heartbeats");

    private readonly PriorityQueue<Action, (TimeSpan Due, int Sequence)> _agenda = new();
    private readonly Dictionary<int, Action> _held = [];

    /// <summary>What the sender of each request does when its connection breaks.</summary>
    private readonly Dictionary<int, Action> _breaks = [];

    private readonly Dictionary<string, Queue<Action>> _locks = [];
    private readonly HashSet<int> _waiting = [];
    private readonly HashSet<int> _watched = [];
    private readonly SortedSet<string>[] _knowledge = [.. actions.Select(_ => new SortedSet<string>(StringComparer.Ordinal))];
    private readonly Dictionary<Statement[], Queue<int>> _backlogs = [];
    private Scheduler _scheduler = null!;
    private TimeSpan _now;
    private int _sequence;
    private int _finishCount;
    private bool _isFrozen;
    private bool _isKilled;
    private int? _frozenRequest;

    public SortedDictionary<string, string> Tables { get; } = new(StringComparer.Ordinal);

    public bool HasPoller { get; init; }

    /// <summary>Whether the poller sends its next poll without waiting for the response to the last.</summary>
    public bool PollsOnTimer { get; init; }

    /// <summary>The statements of each queue in memory. An action fills all when it ends, and each has one worker.</summary>
    public IReadOnlyList<Statement[]> Queues { get; init; } = [];

    /// <summary>The time after which an action repeats a request whose connection has broken; null when it fails instead.</summary>
    public TimeSpan? Backoff { get; init; }

    /// <summary>Whether an action returns at once, and does its work in the background.</summary>
    public bool ReturnsEarly { get; init; }

    /// <summary>The statements that the server has run.</summary>
    public List<string> Executed { get; } = [];

    public List<(SweepEvent Event, IReadOnlyList<SweepCommand> Commands)> Trace { get; } = [];

    public static WireRequest Describe(Statement statement, int id)
    {
        string[] table = [statement.Table];
        var kind = statement.Verb == Verb.Read ? RequestKind.Read : RequestKind.Write;
        return new WireRequest(id, Connection: id, new RequestPattern("db", statement.Name, statement.Name), kind)
        {
            IsSwept = true,
            HasLockProbe = true,
            MayHaveEffect = statement.Verb == Verb.Write,
            Footprint = new RequestFootprint(table, kind == RequestKind.Write ? table : []) { IsComplete = true },
        };
    }

    public static Housekeeping CreateHousekeeping(bool hasPoller)
    {
        var housekeeping = new Housekeeping();
        if (hasPoller)
        {
            housekeeping.Learn(Describe(Poll, 0), new ProtocolResponse("ok"));
        }

        return housekeeping;
    }

    /// <summary>Runs until the scheduler hands the run back.</summary>
    public void Run(Scheduler scheduler)
    {
        _scheduler = scheduler;
        if (HasPoller)
        {
            SendPoll();
        }

        Continue(new SweepEvent.RunStarted());
    }

    public void Continue(SweepEvent happened)
    {
        var finishCount = _finishCount;
        Tell(happened);
        while (_finishCount == finishCount)
        {
            Assert.True(_agenda.TryDequeue(out var next, out var due) && due.Due < TimeSpan.FromMinutes(5), "The run never ends.");
            _now = due.Due;
            next!();
        }
    }

    private void After(TimeSpan delay, Action action) => _agenda.Enqueue(action, (_now + delay, _sequence++));

    private void Soon(Action action) => After(TimeSpan.FromMilliseconds(random.NextDouble() * 3), action);

    private void SendPoll() => After(TimeSpan.FromMilliseconds(20), () =>
    {
        Send(Poll, action: -1, _ => SendPollIf(!PollsOnTimer));
        SendPollIf(PollsOnTimer);
    });

    private void SendPollIf(bool isDue)
    {
        if (isDue)
        {
            SendPoll();
        }
    }

    private void Enqueue(Statement[] queue, int action)
    {
        _backlogs.TryAdd(queue, []);
        _backlogs[queue].Enqueue(action);
        if (_backlogs[queue].Count == 1)
        {
            Work(queue, position: 0);
        }
    }

    private void Work(Statement[] queue, int position)
    {
        var backlog = _backlogs[queue];
        if (position == queue.Length)
        {
            backlog.Dequeue();
            position = 0;
        }

        if (backlog.TryPeek(out var action))
        {
            Soon(() => Send(queue[position], action, _ => Work(queue, position + 1)));
        }
    }

    /// <summary>Tells the scheduler of a request or a response, and goes on when that may pass.</summary>
    private void Offer(SweepEvent happened, int id, Action pass)
    {
        _held[id] = pass;
        if (!Tell(happened).Contains(new SweepCommand.Hold(id)) && !_isFrozen && _frozenRequest != id && _held.Remove(id))
        {
            pass();
        }
    }

    private IReadOnlyList<SweepCommand> Tell(SweepEvent happened)
    {
        happened = happened with { At = _now };
        var commands = _scheduler.Handle(happened);
        Trace.Add((happened, commands));
        foreach (var command in commands)
        {
            Execute(command);
        }

        return commands;
    }

    private void Execute(SweepCommand command)
    {
        switch (command)
        {
            case SweepCommand.StartAction start:
                Soon(() => StartAction(start.Index));
                break;
            case SweepCommand.Release release:
                After(TimeSpan.Zero, () => Release(release.Id));
                break;
            case SweepCommand.SetTimer timer:
                After(timer.Delay, () => Tell(new SweepEvent.TimerElapsed(timer.Number)));
                break;
            case SweepCommand.WatchLock watch:
                _watched.Add(watch.Id);
                Soon(() => ReportLockWait(watch.Id));
                break;
            case SweepCommand.WatchApplication:
                After(TimeSpan.FromMilliseconds(150), () => Tell(new SweepEvent.ApplicationStill()));
                break;
            case SweepCommand.FreezeApplication:
                _isFrozen = true;
                break;
            case SweepCommand.FreezeConnection freeze:
                _frozenRequest = freeze.Id;
                break;
            case SweepCommand.Kill:
                _isKilled = true;
                Soon(() => Tell(new SweepEvent.ApplicationKilled()));
                Soon(() => Tell(new SweepEvent.ActionEnded(0, HasFailed: true)));
                break;
            case SweepCommand.BreakFrozen when _frozenRequest is { } id:
                Soon(_breaks[id]);
                break;
            case SweepCommand.Finish:
                _finishCount++;
                break;
        }
    }

    private void Release(int id)
    {
        if (!_isFrozen && _frozenRequest != id && _held.Remove(id, out var pass))
        {
            pass();
        }
    }

    private void ReportLockWait(int id)
    {
        if (_waiting.Contains(id) && _watched.Remove(id))
        {
            Tell(new SweepEvent.LockWaitFound(id));
        }
    }

    private void StartAction(int action)
    {
        if (ReturnsEarly)
        {
            Tell(new SweepEvent.ActionEnded(action));
        }

        RunStage(action, 0);
    }

    private void RunStage(int action, int stage)
    {
        if (stage == actions[action].Length)
        {
            EndAction(action, hasFailed: false);
            return;
        }

        var (missing, values) = (actions[action][stage].Length, new List<string>());
        foreach (var statement in actions[action][stage])
        {
            Soon(() => Send(statement, action, OnResponse));
        }

        void OnResponse(string? value)
        {
            values.AddRange(value is null ? [] : [value]);
            if (--missing == 0)
            {
                _knowledge[action].UnionWith(values);
                Soon(() => RunStage(action, stage + 1));
            }
        }
    }

    private void EndAction(int action, bool hasFailed)
    {
        if (!ReturnsEarly && !_isKilled)
        {
            Tables[$"told {action}"] = string.Join(',', _knowledge[action]);
            Tell(new SweepEvent.ActionEnded(action, hasFailed));
            foreach (var queue in Queues)
            {
                After(TimeSpan.FromMilliseconds(100), () => Enqueue(queue, action));
            }
        }
    }

    private void Send(Statement statement, int action, Action<string?> onResponse)
    {
        if (_isFrozen)
        {
            return;
        }

        var request = Describe(statement, ++_sequence);
        _breaks[request.Id] = Backoff is { } backoff
            ? () => After(backoff, () => Send(statement, action, onResponse))
            : () => EndAction(action, hasFailed: true);
        Offer(new SweepEvent.RequestArrived(request), request.Id, () => Serve(statement, request.Id, action, Respond));

        void Respond(string? value) => Soon(() => Offer(
            new SweepEvent.ResponseArrived(request, new ProtocolResponse("ok") { HasEffect = request.MayHaveEffect }),
            request.Id,
            () => onResponse(value)));
    }

    private void Serve(Statement statement, int id, int action, Action<string?> respond)
    {
        Executed.AddRange(action < 0 ? [] : [statement.Name]);
        switch (statement.Verb)
        {
            case Verb.Lock when !_locks.TryAdd(statement.Table, []):
                _waiting.Add(id);
                _locks[statement.Table].Enqueue(() =>
                {
                    _waiting.Remove(id);
                    respond(null);
                });
                return;
            case Verb.Unlock when _locks[statement.Table].TryDequeue(out var grant):
                grant();
                break;
            case Verb.Unlock:
                _locks.Remove(statement.Table);
                break;
            case Verb.Write:
                Tables[statement.Table] = $"{action}({string.Join(',', _knowledge[action])})";
                break;
        }

        respond(statement.Verb == Verb.Read ? $"{statement.Table}={Tables.GetValueOrDefault(statement.Table)}" : null);
    }
}
