using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.TestBeds;

/// <summary>
/// Runs the topologies of one run that several fixtures may use. Turns calls into events for <see cref="PoolScheduler"/>, which makes all
/// decisions, and carries out the commands.
/// </summary>
/// <param name="scheduler">Makes the decisions.</param>
/// <param name="time">Measures starts and waits.</param>
/// <param name="warnOnce">Shows a warning once in the run.</param>
/// <remarks>
/// A run has one <c>Pool</c> for all fixture types. A fixture makes a request, gets a member, and releases the request when it is disposed.
/// <c>PoolScheduler</c> makes every decision, and <c>PoolSimulation</c> tests it with random classes, workers and failures. Only a request
/// with a <c>RequestingClass</c> waits. NUnit's hooks cannot wait without blocking a worker, so its adapter delays whole classes in
/// <c>ClassQueue</c>.
/// </remarks>
internal sealed class Pool(PoolScheduler scheduler, TimeProvider time, Action<string> warnOnce)
{
    private readonly Lock _lock = new();
    private readonly long _startTimestamp = time.GetTimestamp();
    private readonly Dictionary<PoolRequest, Caller> _callers = [];
    private readonly Dictionary<IPoolMember, MemberStart> _starts = [];

    /// <summary>The stops whose errors are not the fault of any fixture. The end of the run reports those errors.</summary>
    private readonly List<Task> _stops = [];
    private ITimer? _timer;

    /// <summary>Waits for a running member. Release the request afterwards. An unneeded new member is disposed.</summary>
    /// <param name="request">The request, whose new member is a <see cref="PoolMember"/>.</param>
    /// <param name="cancellationToken">Cancels the wait, and a start that no other request waits for.</param>
    /// <returns>Null when a copy has failed to start, so that the caller must make a new request.</returns>
    public async Task<PoolMember?> RequestAsync(PoolRequest request, CancellationToken cancellationToken)
    {
        var caller = new Caller();
        lock (_lock)
        {
            _callers.Add(request, caller);
            Send(new PoolEvent.Requested(request));
        }

        try
        {
            return await caller.Result.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            await ReleaseQuietlyAsync(request, mustStop: request.NewMember.IsExclusive).ConfigureAwait(false);
            throw;
        }
        finally
        {
            lock (_lock)
            {
                _callers.Remove(request);
            }

            if (!caller.HasStartedMember)
            {
                await ((PoolMember)request.NewMember).StopAsync().ConfigureAwait(false);
            }
        }
    }

    /// <inheritdoc cref="PoolEvent.Prepared"/>
    public void NotePrepared(PoolMember member) => Send(new PoolEvent.Prepared(member));

    /// <summary>Ends a request. If that stops the member, waits for the stop and throws its errors.</summary>
    public Task ReleaseAsync(PoolRequest request, bool mustStop) => Task.WhenAll(Send(new PoolEvent.Released(request, mustStop)));

    /// <summary>Ends a request, and leaves the errors of a stop to the end of the run.</summary>
    public Task ReleaseQuietlyAsync(PoolRequest request, bool mustStop) =>
        ReportLaterAsync(Send(new PoolEvent.Released(request, mustStop)));

    /// <summary>Stops an idle test bed to free memory, and returns whether there was one.</summary>
    public async Task<bool> TryFreeMemoryAsync()
    {
        var stops = Send(new PoolEvent.MemoryNeeded(static member => member is PooledTestBed));
        await ReportLaterAsync(stops).ConfigureAwait(false);
        return stops.Count > 0;
    }

    /// <summary>Stops the members of one kind at the end of the run, and adds the errors that no fixture has reported.</summary>
    public async Task StopAsync<TMember>(Problems problems)
        where TMember : PoolMember
    {
        List<Task> stops;
        lock (_lock)
        {
            stops = [.. Send(new PoolEvent.RunEnded(static member => member is TMember)), .. _stops];
            _stops.Clear();
        }

        await Task.WhenAll(stops.Select(stop => problems.TryAsync(() => stop))).ConfigureAwait(false);
    }

    /// <returns>The stops that the event has caused.</returns>
    private List<Task> Send(PoolEvent poolEvent)
    {
        lock (_lock)
        {
            _timer?.Dispose();
            _timer = null;
            var stops = new List<Task>();
            foreach (var command in scheduler.Handle(poolEvent, time.GetElapsedTime(_startTimestamp)))
            {
                Execute(command, stops);
            }

            return stops;
        }
    }

    private void Execute(PoolCommand command, List<Task> stops)
    {
        switch (command)
        {
            case PoolCommand.Start start:
                BeginStart(start);
                break;
            case PoolCommand.Stop(var member):
                stops.Add(BeginStopAsync(member));
                break;
            case PoolCommand.Assign(var request, var member):
                _callers[request].Result.SetResult((PoolMember)member);
                break;
            case PoolCommand.Retry(var request):
                _callers[request].Result.SetResult(null);
                break;
            case PoolCommand.Fail(var request, var error):
                _callers[request].Result.SetException(error);
                break;
            case PoolCommand.NoteTurns(var member, var cause):
                ((PoolMember)member).TestBed.NoteTurns(cause);
                break;
            case PoolCommand.Warn(var text):
                warnOnce(text);
                break;
            case PoolCommand.WakeAfter(var delay):
                // A timer drops the fraction of a millisecond, and would fire too early.
                var dueTime = TimeSpan.FromMilliseconds(Math.Ceiling(delay.TotalMilliseconds));
                _timer = time.CreateTimer(_ => Send(new PoolEvent.TimePassed()), state: null, dueTime, Timeout.InfiniteTimeSpan);
                break;
        }
    }

    private void BeginStart(PoolCommand.Start command)
    {
        var member = (PoolMember)command.Request.NewMember;
        var surplusStops = ReportLaterAsync([.. command.StopFirst.Select(BeginStopAsync)]);
        var start = _starts[member] = new MemberStart();
        _callers[command.Request].StartMember(() => start.Task = Task.Run(async () =>
        {
            try
            {
                await surplusStops.ConfigureAwait(false);
                await member.StartAsync(command.IsCopy, start.Cancellation.Token).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                lock (_lock)
                {
                    _stops.AddRange(Send(new PoolEvent.StartFailed(member, e)));
                }

                return;
            }

            lock (_lock)
            {
                _starts.Remove(member);
                Send(new PoolEvent.Started(member));
            }
        }));
    }

    private Task BeginStopAsync(IPoolMember member)
    {
        _starts.Remove(member, out var start);
        return Task.Run(async () =>
        {
            try
            {
                if (start is not null)
                {
                    await start.Cancellation.CancelAsync().ConfigureAwait(false);
                    await start.Task.ConfigureAwait(false);
                }

                await ((PoolMember)member).StopAsync().ConfigureAwait(false);
            }
            finally
            {
                Send(new PoolEvent.Stopped(member));
            }
        });
    }

    private async Task ReportLaterAsync(List<Task> stops)
    {
        lock (_lock)
        {
            _stops.AddRange(stops);
        }

        await Task.WhenAll(stops).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>The code that waits for the result of a request.</summary>
    private sealed class Caller
    {
        private readonly ExecutionContext? _context = ExecutionContext.Capture();

        public TaskCompletionSource<PoolMember?> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public bool HasStartedMember { get; private set; }

        /// <summary>Begins a start in the caller's execution context, because the event may have come from another class.</summary>
        public void StartMember(Action begin)
        {
            HasStartedMember = true;
            if (_context is null)
            {
                begin();
                return;
            }

            ExecutionContext.Run(_context, _ => begin(), state: null);
        }
    }

    [SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds nothing that must be released.")]
    private sealed class MemberStart
    {
        public CancellationTokenSource Cancellation { get; } = new();

        public Task Task { get; set; } = Task.CompletedTask;
    }
}
