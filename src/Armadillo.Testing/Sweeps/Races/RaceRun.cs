using System.Diagnostics;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Races;

/// <summary>One try: follows a plan step by step, and then lets each action go on for as long as it can.</summary>
internal sealed class RaceRun
{
    /// <summary>An action that takes so many steps is in a loop that only the sweep keeps it in.</summary>
    private const int MaxSteps = 2000;

    /// <summary>An action that repeats a request so often without the other one waits for a background job.</summary>
    private const int MaxSpins = 3;

    /// <summary>An unknown request is the action's if the action does nothing else within this time.</summary>
    private static readonly TimeSpan _adoptionTime = TimeSpan.FromMilliseconds(100);

    /// <summary>An action that is silent for so much longer than it takes alone is waiting within the application.</summary>
    private static readonly TimeSpan _stallTime = TimeSpan.FromSeconds(1);

    /// <summary>The time in which an action that has waited wakes up, or sends the rest of its parallel requests.</summary>
    private static readonly TimeSpan _graceTime = TimeSpan.FromMilliseconds(30);

    /// <summary>A little longer than the intervals of the polls that a sweep learns.</summary>
    private static readonly TimeSpan _parkingTimeout = TimeSpan.FromMilliseconds(1500);

    private static readonly TimeSpan _progressTimeout = TimeSpan.FromSeconds(30);

    private readonly RaceContext _context;
    private readonly IReadOnlyList<RaceStep> _plan;
    private readonly Racer[] _racers;
    private readonly RaceTraffic _traffic;
    private readonly List<Task> _actions = [];
    private readonly List<(char Action, WireExchange Exchange, bool IsResumption)> _story = [];
    private readonly HashSet<WireExchange> _waited = [];
    private Racer? _current;
    private int _preemptions;

    public RaceRun(RaceContext context, IReadOnlyList<RaceStep> plan)
    {
        (_context, _plan) = (context, plan);
        _racers = [.. context.Actions.Select(action => new Racer(action))];
        _traffic = new RaceTraffic(_racers, Wire.Housekeeping, context.Background, context.IsScheduled);
    }

    /// <summary>The pauses in which the other action goes on at once, so that no timeout of the application can expire.</summary>
    public IReadOnlySet<Pause> HurriedPauses { get; init; } = new HashSet<Pause>();

    public List<RaceStep> Steps { get; } = [];

    /// <summary>The pauses that were longer than in a serial order, while the other action was held.</summary>
    public HashSet<Pause> LongPauses { get; } = [];

    /// <summary>Whether the steps are not those of the plan.</summary>
    public bool HasDiverged { get; private set; }

    /// <inheritdoc cref="RaceTraffic.HasLearned"/>
    public bool HasLearned => _traffic.HasLearned;

    /// <summary>Whether background jobs ran during the try.</summary>
    public bool HasNeededBackground { get; private set; }

    public IEnumerable<(char Action, Exception Failure)> Failures =>
        _racers.Where(racer => racer.Failure is not null).Select(racer => (racer.Name, racer.Failure!));

    private WireWatch Wire => _context.Wire;

    private SweepHost Host => _context.Host;

    private bool IsSerial => _plan.Count == 1;

    public async Task RunAsync()
    {
        Wire.Invoke(() => Wire.Run = _traffic);
        try
        {
            await ParkBackgroundAsync().ConfigureAwait(false);
            while (Steps.Count < MaxSteps && await ChooseAsync().ConfigureAwait(false) is { } choice)
            {
                await StepAsync(choice.Racer, choice.Step).ConfigureAwait(false);
            }
        }
        finally
        {
            Wire.Invoke(() =>
            {
                var areDone = Array.TrueForAll(_racers, racer => racer.IsDone);
                HasDiverged |= !areDone || Steps.Count < _plan.Count;
                _traffic.End(areDone);
                Wire.Run = null;
            });
        }

        Wire.Invoke(() => _racers.Where(racer => !racer.IsStarted).ToList().ForEach(Start));
        await Task.WhenAll(_actions).ConfigureAwait(false);
        await WaitAsync(() => _traffic.HasBackgroundSettled, _stallTime).ConfigureAwait(false);
    }

    /// <summary>Returns the requests of both actions, in the order in which the servers got them.</summary>
    public List<SequenceRow> ListRows() => Wire.Invoke(() =>
    {
        var rows = new List<SequenceRow>();
        foreach (var (action, exchange, isResumption) in _story)
        {
            var row = SequenceRow.Of(action.ToString(), exchange);
            if (isResumption)
            {
                row = row with { Text = $"{row.ShortText} goes on" };
            }
            else if (_waited.Contains(exchange))
            {
                row = row with { Outcome = "waits", Style = RowStyle.Plain };
            }

            rows.Add(row);
        }

        rows.AddRange(Failures.Select(entry => SequenceRow.Remark(entry.Action.ToString(), $"throws {entry.Failure.GetType().Name}")));
        return rows;
    });

    private Task<bool> WaitAsync(Func<bool> condition, TimeSpan timeout) => Wire.WaitUntilAsync(
        () =>
        {
            _traffic.Tidy();
            return condition();
        },
        Host.Deadlines.Scale(timeout),
        Host.CancellationToken);

    private Racer GetOther(Racer racer) => _racers[0] == racer ? _racers[1] : _racers[0];

    private async Task ParkBackgroundAsync()
    {
        await WaitAsync(() => _traffic.AreSharedPollsParked, _parkingTimeout).ConfigureAwait(false);

        // The serial orders find out which polls the actions share, so there the fast ones must not arrive after an action has started.
        var parkedCount = -1;
        while (IsSerial && Wire.Invoke(() => Wire.Housekeeping.Patterns.Count > 0 && _traffic.ParkedCount > parkedCount))
        {
            parkedCount = Wire.Invoke(() => _traffic.ParkedCount);
            await WaitAsync(() => _traffic.ParkedCount > parkedCount, _adoptionTime).ConfigureAwait(false);
        }
    }

    /// <returns>Null when both actions have ended, or neither can go on.</returns>
    private async Task<(Racer Racer, RaceStep Step)?> ChooseAsync()
    {
        var wanted = Steps.Count < _plan.Count ? _racers[_plan[Steps.Count].Action - 'A'] : null;
        if (!await WaitUntilReadyAsync(wanted).ConfigureAwait(false))
        {
            return null;
        }

        return Wire.Invoke<(Racer, RaceStep)?>(() =>
        {
            var ready = _racers.Where(racer => racer.CanStep).OrderBy(racer => racer != _current).ToList();

            // Letting a spinning action go on would use up its attempts, which no real scheduler does.
            if (ready is [{ IsSpinning: true }, { IsStarted: true }] && ready[0] == _current)
            {
                ready.RemoveAt(0);
            }

            if (ready.Count == 0)
            {
                return null;
            }

            var chosen = ready.Find(racer => racer == wanted) ?? ready[0];
            HasDiverged |= wanted is not null && chosen != wanted;
            _preemptions += ready[0] == _current && chosen != _current ? 1 : 0;
            var step = new RaceStep(chosen.Name, Pattern: null)
            {
                CanBePreempted = ready.Count == 2 && chosen == _current,
                Preemptions = _preemptions,
            };
            return (chosen, step);
        });
    }

    /// <summary>Waits until it is clear which actions can take a step, and at least one can.</summary>
    private async Task<bool> WaitUntilReadyAsync(Racer? wanted)
    {
        var deadline = Deadline.After(Host.Deadlines.Scale(_progressTimeout), TimeProvider.System);
        while (!deadline.HasPassed)
        {
            var inServer = Wire.Invoke(() => _racers.Select(racer => racer.Next).Where(next => next?.IsInServer == true).ToList());
            foreach (var exchange in inServer)
            {
                await _context.Locks.SettleAsync(exchange!).ConfigureAwait(false);
            }

            // The last step may have released what a silent action was waiting for.
            foreach (var racer in Wire.Invoke(() => _racers.Where(racer => racer.IsSilent && racer != _current).ToList()))
            {
                var isNeeded = racer == wanted || Wire.Invoke(() => !GetOther(racer).CanStep);
                await WaitForRequestAsync(racer, isNeeded ? GetStallTime(racer) : _graceTime).ConfigureAwait(false);
            }

            if (Wire.Invoke(() => IsReady() || Array.Exists(_racers, racer => racer.IsSilent && _traffic.TryAdopt(racer))))
            {
                return true;
            }

            // The server ends a deadlock by itself. Anything else that both wait for may be up to a background job.
            if (!Wire.Invoke(() => Array.TrueForAll(_racers, racer => racer.Next is { IsInServer: true })))
            {
                RunBackground();
            }

            await WaitAsync(() => IsReady() || _traffic.HasUnknownRequest, _stallTime).ConfigureAwait(false);
        }

        return false;

        // An action that has not started cannot be what the other is waiting for, and starts only when the plan or the end says so.
        bool IsReady() => Array.TrueForAll(_racers, racer => racer.IsDone)
            || Array.Exists(_racers, racer => racer.CanStep && (racer.IsStarted || racer == wanted || GetOther(racer).IsDone));
    }

    private void RunBackground() => Wire.Invoke(() =>
    {
        HasNeededBackground |= _traffic.ParkedCount > 0;
        _traffic.RunBackground();
    });

    private async Task StepAsync(Racer racer, RaceStep step)
    {
        _current = racer;
        if (!racer.IsStarted)
        {
            await ResumeAsync(racer, () => Start(racer)).ConfigureAwait(false);
        }

        if (Wire.Invoke(() => racer.IsSpinning && racer.Streak.Count(RequestPattern.Of(racer.Next!).Equals) >= MaxSpins))
        {
            RunBackground();
        }

        var exchange = Wire.Invoke(() => Send(racer, step));
        if (exchange is null)
        {
            return;
        }

        await _context.Locks.SettleAsync(exchange).ConfigureAwait(false);
        if (Wire.Invoke(() => TryKeepWaiting(racer, exchange)))
        {
            return;
        }

        await ResumeAsync(racer, () =>
        {
            racer.Requests.Remove(exchange);
            exchange.ReleaseResponse();
        }).ConfigureAwait(false);
    }

    /// <summary>Records a step, and delivers its request unless the server has it already.</summary>
    private WireExchange? Send(Racer racer, RaceStep step)
    {
        var exchange = racer.Next;
        var pattern = exchange is null ? null : RequestPattern.Of(exchange);
        var isRead = exchange is { IsDelivered: false, Request.Kind: RequestKind.Read };
        HasDiverged |= Steps.Count < _plan.Count && _plan[Steps.Count].Pattern is { } planned && planned != pattern;
        Steps.Add(step with { Pattern = pattern, IsRead = isRead });
        racer.Action.HasWritten |= !isRead;
        GetOther(racer).Streak.Clear();
        if (exchange is null)
        {
            return null;
        }

        if (!exchange.IsDelivered || _waited.Contains(exchange))
        {
            _story.Add((racer.Name, exchange, IsResumption: exchange.IsDelivered));
        }

        if (!exchange.IsDelivered)
        {
            racer.LastPattern = pattern;
            racer.Streak.Add(pattern!);
            racer.Counts[pattern!] = racer.Counts.GetValueOrDefault(pattern!) + 1;
            racer.Action.Servers.Add(pattern!.Server);
            if (IsSerial)
            {
                racer.Action.SerialCounts[pattern] = Math.Max(racer.Counts[pattern], racer.Action.SerialCounts.GetValueOrDefault(pattern));
            }

            exchange.ReleaseRequest();
        }

        return exchange;
    }

    /// <returns>Whether the action cannot get its response yet: it waits for a lock, or behind a request of the other action.</returns>
    private bool TryKeepWaiting(Racer racer, WireExchange exchange)
    {
        _traffic.Tidy();
        if (exchange.IsInServer)
        {
            _waited.Add(exchange);
            return true;
        }

        return GetOther(racer).Requests.Exists(other => other.Connection == exchange.Connection)
            && !exchange.Connection.IsFirstInLine(exchange);
    }

    private void Start(Racer racer)
    {
        racer.IsStarted = true;
        _actions.Add(Task.Run(async () =>
        {
            try
            {
                racer.Failure = await Host.TryCallAsync($"Action {racer.Name}", racer.Action.RunAsync).ConfigureAwait(false);
            }
            finally
            {
                Wire.Invoke(() => { racer.HasReturned = true; });
            }
        }));
    }

    /// <summary>Lets an action go on within the application, until it sends its next request, ends, or stalls.</summary>
    private async Task ResumeAsync(Racer racer, Action resume)
    {
        var pause = Wire.Invoke(() =>
        {
            _traffic.Resume(racer);
            resume();
            return racer.Pause;
        });
        var start = Stopwatch.GetTimestamp();
        var isHurried = HurriedPauses.Contains(pause);
        var usual = racer.Action.SerialPauses.GetValueOrDefault(pause);
        var patience = isHurried ? usual + (_graceTime / 3) : GetStallTime(racer);
        var hasStalled = !await WaitForRequestAsync(racer, patience).ConfigureAwait(false);
        var elapsed = Stopwatch.GetElapsedTime(start);
        if (IsSerial)
        {
            racer.Action.SerialPauses[pause] = usual > TimeSpan.Zero && usual < elapsed ? usual : elapsed;
        }
        else if (elapsed > usual + _graceTime && Wire.Invoke(() => GetOther(racer) is { IsStarted: true, IsDone: false }))
        {
            LongPauses.Add(pause);
        }

        // A stall that does not recur was a hiccup of the machine.
        if (hasStalled && !isHurried && racer.Action.Stalls.Add(pause))
        {
            Wire.Invoke(() => _traffic.HasLearned = true);
        }

        if (Wire.Invoke(() => racer.Action.ParallelPatterns.Count > 0))
        {
            await SortParallelRequestsAsync(racer).ConfigureAwait(false);
        }
    }

    private static TimeSpan GetStallTime(Racer racer) => _stallTime + (2 * racer.Action.Duration);

    /// <returns>False when the action is still silent after the timeout.</returns>
    private async Task<bool> WaitForRequestAsync(Racer racer, TimeSpan timeout)
    {
        await WaitAsync(() => !racer.IsSilent || _traffic.HasUnknownRequest, timeout).ConfigureAwait(false);
        if (Wire.Invoke(() => racer.IsSilent && _traffic.HasUnknownRequest)
            && !await WaitAsync(() => !racer.IsSilent, _adoptionTime).ConfigureAwait(false))
        {
            Wire.Invoke(() => _traffic.AdoptUnknown(racer));
        }

        return Wire.Invoke(() => !racer.IsSilent);
    }

    /// <summary>Parallel requests arrive in any order, and a plan needs the same one each time.</summary>
    private async Task SortParallelRequestsAsync(Racer racer)
    {
        await WaitAsync(static () => false, _graceTime).ConfigureAwait(false);
        Wire.Invoke(() =>
        {
            // Those on one connection must keep their order.
            if (racer.Requests.TrueForAll(exchange => !exchange.IsDelivered)
                && racer.Requests.DistinctBy(exchange => exchange.Connection).Count() == racer.Requests.Count)
            {
                racer.Requests.Sort(static (one, other) => string.CompareOrdinal(one.Request.Pattern, other.Request.Pattern));
            }
        });
    }
}

/// <summary>What all tries of one race sweep share.</summary>
/// <param name="Host">The fixture.</param>
/// <param name="Wire">The connections.</param>
/// <param name="Actions">The two actions.</param>
/// <param name="IsScheduled">Returns whether the requests of a connection are steps.</param>
internal sealed record RaceContext(SweepHost Host, WireWatch Wire, IReadOnlyList<RaceAction> Actions, Func<ConnectionTap, bool> IsScheduled)
{
    public LockWaits Locks { get; } = new(Host, Wire);

    /// <summary>The requests that no action has waited for.</summary>
    public HashSet<RequestPattern> Background { get; } = [];
}
