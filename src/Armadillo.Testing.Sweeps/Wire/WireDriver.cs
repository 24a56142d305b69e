using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Armadillo.Testing.CallSites;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Connects a scheduler to the links: it turns traffic into events, and carries out the commands for connections and timers. The other
/// commands go to the test's own flow. All state belongs to the loop of the links, and other threads reach it with <see cref="Invoke{T}"/>.
/// </summary>
/// <param name="links">The links.</param>
/// <param name="clients">Tells who sends a request.</param>
/// <param name="probedServers">The servers that can be asked about locks.</param>
/// <remarks>
/// A sweep over several fixtures has one <c>WireDriver</c>. For its duration, a <c>SharedLinkThread</c> serves the loops of all their
/// topologies, so the scheduler still needs no locks.
/// </remarks>
internal sealed class WireDriver(LinkGroup links, WireClients clients, IReadOnlySet<string> probedServers) : IWireGate, IDisposable
{
    /// <summary>Applications follow no injected clock.</summary>
    private readonly LinkTimers _timers = new(TimeProvider.System);

    private readonly ConditionalWeakTable<WireExchange, WireRequest> _requests = [];
    private readonly ConditionalWeakTable<ConnectionTap, StrongBox<int>> _connectionNumbers = [];

    /// <summary>The requests of which the scheduler has been told.</summary>
    private readonly Dictionary<int, WireExchange> _exchanges = [];

    private readonly HashSet<ConnectionTap> _frozen = [];
    private readonly UnreadableConnections _unreadable = new();
    private Scheduler? _scheduler;
    private ChannelWriter<SweepCommand>? _others;
    private IDisposable? _timer;
    private long _start;
    private int _lastNumber;
    private int _lastNumberBeforeRun;
    private bool _isApplicationFrozen;

    public bool AllowsOvertaking { get; init; }

    /// <summary>Null when the lines that send requests are not wanted.</summary>
    public CallSiteTracker? CallSites { get; init; }

    public WireActivity Activity { get; } = new();

    /// <summary>The transactions whose last request this run has cut off. Their clients may never end them.</summary>
    public HashSet<string> InterruptedTransactions { get; } = [];

    public RunLog Log => field ??= new RunLog(Activity.Housekeeping);

    public NameTemplates Names { get; } = new();

    /// <summary>The servers with connections that could not be read, and why.</summary>
    public SortedDictionary<string, string> Unreadable { get; } = new(StringComparer.Ordinal);

    public List<ConnectionTap> Connections => links.Taps;

    /// <summary>Runs code on the loop of the links.</summary>
    public T Invoke<T>(Func<T> code) => links.IsClosed ? throw new ObjectDisposedException("The topology") : links.Invoke(code)!;

    /// <summary>Runs code on the loop of the links, unless they have closed.</summary>
    public void Invoke(Action code) => links.Invoke(() =>
    {
        code();
        return true;
    });

    /// <summary>Starts a run.</summary>
    /// <returns>The commands that are not for connections or timers.</returns>
    public ChannelReader<SweepCommand> Begin(Scheduler scheduler)
    {
        var others = Channel.CreateUnbounded<SweepCommand>();
        Invoke(() =>
        {
            (_scheduler, _others, _start) = (scheduler, others.Writer, Stopwatch.GetTimestamp());
            Connections.ForEach(connection => GetNumber(connection));
            _lastNumberBeforeRun = _lastNumber;
            InterruptedTransactions.Clear();
            Dispatch(new SweepEvent.RunStarted());
        });
        return others.Reader;
    }

    /// <summary>Gives an event to a scheduler, unless its run has ended.</summary>
    public void Send(Scheduler scheduler, SweepEvent happened) => links.Post(() =>
    {
        if (_scheduler == scheduler)
        {
            Dispatch(happened);
        }
    });

    /// <summary>Ends the run, and lets everything pass that it still holds.</summary>
    public void End() => Invoke(() =>
    {
        _scheduler = null;
        _timer?.Dispose();
        BreakFrozen();
        foreach (var exchange in _exchanges.Values)
        {
            exchange.IsRequestHeld = exchange.IsResponseHeld = false;
        }

        _exchanges.Values.Select(exchange => exchange.Connection).Distinct().ToList().ForEach(connection => connection.Resume());
        _exchanges.Clear();
    });

    /// <summary>Returns a request of the run while its server is working on it.</summary>
    public WireExchange? FindInServer(int id) => _exchanges.GetValueOrDefault(id) is { IsInServer: true } exchange ? exchange : null;

    public WireRequest Describe(WireExchange exchange) => _requests.GetValue(exchange, Create);

    /// <summary>Says for each server with connections that could not be read what a race sweep has missed there.</summary>
    public List<string> ListOrderGaps() => [.. Unreadable.Select(server => _unreadable.Describe(server.Key, server.Value))];

    public void Dispose() => _timers.Dispose();

    bool IWireGate.NeedsCaller(LinkTarget target) => clients.NeedsCaller(target);

    /// <summary>The work of a call between applications is ordered where it reaches a server.</summary>
    bool IWireGate.NeedsTurns(ConnectionTap connection) =>
        AllowsOvertaking && clients.GetRoute(connection) is RequestRoute.Store or RequestRoute.Stub;

    bool IWireGate.HoldsRequest(WireExchange exchange)
    {
        CallSites?.Note(exchange);
        if (_isApplicationFrozen && clients.IsSwept(exchange.Connection))
        {
            Freeze(exchange.Connection);
            return true;
        }

        return IsOfInterest(exchange) && Dispatch(new SweepEvent.RequestArrived(Describe(exchange)), exchange);
    }

    void IWireGate.OnQueued(WireExchange exchange)
    {
        CallSites?.Note(exchange);
        if (IsOfInterest(exchange))
        {
            Dispatch(new SweepEvent.RequestQueued(Describe(exchange)), exchange);
        }
    }

    void IWireGate.OnDelivered(WireExchange exchange)
    {
        if (exchange.Request is { Kind: RequestKind.Session, HasResponse: false, EffectsWithoutRows.Count: > 0 })
        {
            // The verdict must know of it, although no scheduler does.
            Log.Add(Describe(exchange), exchange);
        }

        if (!IsOfInterest(exchange))
        {
            return;
        }

        var request = Describe(exchange);
        if (exchange.Request.TransactionId is { } resumed)
        {
            InterruptedTransactions.Remove(resumed);
        }

        Activity.OnDelivered(request);
        Log.Add(request, exchange);
        if (!request.HasResponse)
        {
            OnEnded(request, exchange);
            Dispatch(new SweepEvent.RequestDelivered(request), exchange);
        }
    }

    bool IWireGate.HoldsResponse(WireExchange exchange)
    {
        if (!IsOfInterest(exchange))
        {
            return false;
        }

        var request = Describe(exchange);
        Log.Add(request, exchange);
        OnEnded(request, exchange);
        return Dispatch(new SweepEvent.ResponseArrived(request, exchange.Response!), exchange);
    }

    bool IWireGate.HoldsRestOfResponse(WireExchange exchange) =>
        Describe(exchange) is { IsTurn: true } request && Dispatch(new SweepEvent.ResponseContinued(request.Id), exchange);

    void IWireGate.OnFarewell(WireExchange exchange)
    {
        if (Describe(exchange) is { IsTurn: true } request)
        {
            _unreadable.AddFarewell(request.Pattern with { Pattern = exchange.Request.Pattern });
            Dispatch(new SweepEvent.RequestAbandoned(request.Id));
        }
    }

    void IWireGate.OnAbandoned(WireExchange exchange)
    {
        if (IsOfInterest(exchange))
        {
            Dispatch(new SweepEvent.RequestAbandoned(Describe(exchange).Id));
        }
    }

    private bool IsOfInterest(WireExchange exchange) =>
        exchange.Request.Kind != RequestKind.Session && clients.GetRoute(exchange.Connection) != RequestRoute.Internal;

    private int GetNumber(ConnectionTap connection) =>
        _connectionNumbers.GetValue(connection, _ => new StrongBox<int>(++_lastNumber)).Value;

    private WireRequest Create(WireExchange exchange)
    {
        var (connection, request) = (exchange.Connection, exchange.Request);
        var pattern = Names.Apply(new RequestPattern(clients.GetServer(connection.Target), request.Name, request.Pattern));
        var number = GetNumber(connection);
        var described = new WireRequest(++_lastNumber, number, pattern, request.Kind)
        {
            Original = request,
            Text = request.Text,
            ShortText = request.ShortText == request.Name ? pattern.Name : request.ShortText,
            Caller = clients.GetCaller(connection),
            IsSwept = clients.IsSwept(connection),
            Route = clients.GetRoute(connection),
            MayHaveEffect = request.MayHaveEffect,
            HasResponse = request.HasResponse,
            MayWait = request.MayWait,
            IsUnreadable = connection.UnreadableReason is not null,
            Size = exchange.RequestBytes.Length,
            IsOnNewConnection = number > _lastNumberBeforeRun,
            FollowsUnansweredTurn = connection.Pending is { } pending && _requests.TryGetValue(pending, out var earlier)
                && earlier.IsTurn && earlier.Id <= _lastNumberBeforeRun,
            ContinuesTransaction = connection.HasOpenWork,
            TransactionRole = request.TransactionRole,
            HasLockProbe = request.SessionId is not null && probedServers.Contains(pattern.Server),
            CommitsSeparately = request.CommitLength > 0,
            Footprint = request.Footprint,
            Content = CallContent.Of(request),
            Site = clients.GetRoute(connection) == RequestRoute.Entry ? null : CallSites?.Find(exchange),
            HttpRequest = CallSites?.FindHttpRequest(exchange),
            EffectsWithoutRows =
                [.. request.EffectsWithoutRows.Select(name => Names.Apply(new RequestPattern(pattern.Server, name, name)).Name)],
            ConfirmingResponses = request.ConfirmingResponses,
            SqlEntries = request.SqlEntries,
        };
        if (!IsTurn(described))
        {
            return described;
        }

        _unreadable.AddOrdered(pattern.Server, connection);
        return described with
        {
            Pattern = pattern with { Pattern = pattern.Name },
            Route = RequestRoute.Store,
            IsTurn = true,
        };
    }

    /// <summary>Only its size tells a poll. It is never held, because it may belong to a transaction that has locks.</summary>
    private bool IsTurn(WireRequest request) => AllowsOvertaking
        && request is { IsUnreadable: true, HasResponse: true, Route: RequestRoute.Store or RequestRoute.Stub }
        && !Activity.IsLearning && !Activity.Housekeeping.Resembles(request) && !_unreadable.IsFarewell(request.Pattern);

    private void OnEnded(WireRequest request, WireExchange exchange)
    {
        Activity.OnEnded(request, exchange.Response);
        if (exchange.Connection.UnreadableReason is { } reason && _scheduler is not null)
        {
            Unreadable.TryAdd(request.Pattern.Server, reason);
        }
    }

    /// <param name="happened">The event.</param>
    /// <param name="subject">The request or response that it is about.</param>
    /// <returns>Whether that is held.</returns>
    private bool Dispatch(SweepEvent happened, WireExchange? subject = null)
    {
        if (_scheduler is not { } scheduler)
        {
            return false;
        }

        var subjectId = subject is null ? 0 : Describe(subject).Id;
        if (subject is not null)
        {
            _exchanges[subjectId] = subject;
        }

        try
        {
            happened = happened with { At = Stopwatch.GetElapsedTime(_start) };
            var commands = scheduler.Handle(happened);
            Log.Add(happened, commands);
            var isHeld = false;
            foreach (var command in commands)
            {
                if (command is SweepCommand.Hold || (isHeld && command == new SweepCommand.Release(subjectId)))
                {
                    isHeld = command is SweepCommand.Hold;
                }
                else
                {
                    Execute(command, scheduler);
                }
            }

            return isHeld;
        }
        catch (Exception e)
        {
            // A defect must fail the sweep, and not end the thread of all links.
            _scheduler = null;
            _others!.TryComplete(e);
            return false;
        }
    }

    /// <summary>A connection must not be resumed or broken from within one of its callbacks, so that is posted.</summary>
    private void Execute(SweepCommand command, Scheduler scheduler)
    {
        switch (command)
        {
            case SweepCommand.Release release:
                var held = _exchanges[release.Id];
                links.Post(held.IsDelivered ? held.ReleaseResponse : held.ReleaseRequest);
                break;
            case SweepCommand.ReleaseUncommitted release:
                var uncommitted = _exchanges[release.Id];
                links.Post(() => uncommitted.Connection.ForwardUncommitted(uncommitted));
                break;
            case SweepCommand.FreezeConnection freeze:
                Freeze(_exchanges[freeze.Id].Connection);
                if ((_exchanges[freeze.Id].Request.TransactionId ?? _exchanges[freeze.Id].Response?.TransactionId) is { } interrupted)
                {
                    InterruptedTransactions.Add(interrupted);
                }

                break;
            case SweepCommand.FreezeApplication:
                _isApplicationFrozen = true;
                Connections.FindAll(clients.IsSwept).ForEach(Freeze);
                break;
            case SweepCommand.BreakFrozen:
                links.Post(BreakFrozen);
                break;
            case SweepCommand.SetTimer timer:
                _timer?.Dispose();
                _timer = _timers.Start(timer.Delay, () => Send(scheduler, new SweepEvent.TimerElapsed(timer.Number)));
                break;
            case SweepCommand.Show show:
                Log.Show(Describe(_exchanges[show.Id]), _exchanges[show.Id]);
                break;
            case SweepCommand.ShowFailure failure:
                Log.Add(new LoggedRemark(clients.Subject, failure.Text, IsFailure: true));
                break;
            default:
                _others!.TryWrite(command);
                break;
        }
    }

    private void Freeze(ConnectionTap connection)
    {
        connection.Freeze();
        _frozen.Add(connection);
    }

    private void BreakFrozen()
    {
        _isApplicationFrozen = false;
        var frozen = _frozen.ToList();
        _frozen.Clear();
        foreach (var connection in frozen)
        {
            Activity.LastEffect = Stopwatch.GetTimestamp();
            connection.Break();
        }
    }
}
