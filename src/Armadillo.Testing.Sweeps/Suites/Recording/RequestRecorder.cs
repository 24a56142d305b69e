using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Watches the connections while an application handles one request of a test. It holds the first write until the data is saved, so a
/// request that only reads costs nothing.
/// </summary>
/// <param name="host">The application.</param>
/// <param name="state">Gets the data before the request.</param>
/// <remarks>
/// <para>
/// Each test first runs as usual, while middleware records its requests. Requests that the test sends at the same time reach the
/// application one after the other. A request that is still running after 5 s is left out.
/// </para>
/// <para>
/// Just before the first write of a request, the kits save the data of their servers. Each run of the request's sweep starts from this
/// checkpoint. A server without a kit is reset instead, and the earlier requests of the test are sent again. The library can check the
/// restored data only if that server has <c>CreateConnection</c>.
/// </para>
/// <para>
/// Only with Npgsql, MySqlConnector and <c>HttpClient</c> can the library tell the statements of a request from those of a background
/// worker. With any other client, every statement counts as the request's.
/// </para>
/// <para>Work that a background worker does for the original request, but not for its replay, is not swept.</para>
/// <para>
/// A request whose first write comes after its response is swept only under the in-memory test server, and only if the write follows at
/// once. Otherwise it counts as a request without a write, and the report names it as left out only if its status was 202. With any other
/// status, only the other requests to its route decide the verdict.
/// </para>
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "A token source without a timer holds nothing that must be released.")]
internal sealed class RequestRecorder(ApplicationHost host, RequestState state)
{
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _end = new();
    private readonly Lock _lock = new();
    private WatchedConnections? _connections;
    private Task _saving = Task.CompletedTask;
    private Task<ObservedTraffic>? _ending;
    private volatile bool _hasMetWrite;

    public ApplicationHost Host => host;

    public RequestState State => state;

    public SweepTiming Timing { get; } = new(state.Servers.Main.Parts.Deadlines.Multiplier, state.Leases[0].TestBed.Options.QuietPeriod);

    /// <summary>Completes when the request is passed on to the application.</summary>
    public Task Begun => _begun.Task;

    /// <summary>Completes when the next request can be recorded.</summary>
    public TaskCompletionSource Finished { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether another application has handled a request meanwhile, whose statements count as those of this one.</summary>
    public bool WasOverlapped { get; set; }

    /// <summary>Whether it has stopped watching, or is about to.</summary>
    public bool IsEnding => Volatile.Read(ref _ending) is not null;

    /// <param name="getHousekeepingAsync">Gets a function that watches the idle system, and returns what that sends.</param>
    /// <returns>False when a sweep of the test itself is using the connections.</returns>
    public async Task<bool> TryBeginAsync(Func<Func<Task<Housekeeping>>, Task<Housekeeping>> getHousekeepingAsync)
    {
        try
        {
            _connections = await WatchedConnections.TryBeginAsync(state.Servers).ConfigureAwait(false);
            if (_connections is null)
            {
                return false;
            }

            _connections.FirstRequest = ApplicationThreads.CurrentRequest ?? 0;
            state.Housekeeping = await getHousekeepingAsync(() => LearnHousekeepingAsync(_connections)).ConfigureAwait(false);
            var commands = _connections.Wire.Begin(new WriteHolder(Timing, state.Housekeeping));
            _saving = Task.Run(() => SaveAtFirstWriteAsync(_connections.Wire, commands), CancellationToken.None);
            return true;
        }
        finally
        {
            _begun.SetResult();
        }
    }

    /// <summary>Waits briefly for the write of a request that has responded without one.</summary>
    public async Task WaitForLateWriteAsync()
    {
        // Any other server completes the response by itself, so that the test goes on, and its own statements would be recorded.
        if (!IsEnding && host.IsUnderTestServer)
        {
            await _connections!.WaitForLateWriteAsync(host, state.Housekeeping, Timing).ConfigureAwait(false);
        }

        if (_hasMetWrite && !_saving.IsCompleted)
        {
            await _saving.ConfigureAwait(false);
            await _connections!.WaitForLateWriteAsync(host, state.Housekeeping, Timing).ConfigureAwait(false);
        }
    }

    /// <summary>Stops watching. Each call returns the same traffic.</summary>
    public Task<ObservedTraffic> EndAsync()
    {
        lock (_lock)
        {
            return _ending ??= Task.Run(EndOnceAsync, CancellationToken.None);
        }
    }

    private async Task<ObservedTraffic> EndOnceAsync()
    {
        await Begun.ConfigureAwait(false);
        if (_connections is null)
        {
            return new ObservedTraffic([], []);
        }

        await using var endsWatch = _connections.ConfigureAwait(false);

        // Taken while writes are still held, because a late one would otherwise be listed without a checkpoint.
        var traffic = _connections.Take(state.Housekeeping);
        await _end.CancelAsync().ConfigureAwait(false);
        await _saving.ConfigureAwait(false);
        return traffic;
    }

    private async Task<Housekeeping> LearnHousekeepingAsync(WatchedConnections connections)
    {
        var statements = await WatchAsync().ConfigureAwait(false);
        if (statements.Exists(logged => logged.HasEffect))
        {
            // A write that does not come again is the end of a seeding, and must not be ignored for the whole run.
            var later = await WatchAsync().ConfigureAwait(false);
            statements.RemoveAll(logged => !later.Exists(other => other.Request.Pattern == logged.Request.Pattern));
            statements.AddRange(later);
        }

        var housekeeping = new Housekeeping();
        statements.ForEach(logged => housekeeping.Learn(logged.Request, logged.Response));
        return housekeeping;

        async Task<List<LoggedRequest>> WatchAsync()
        {
            await Task.Delay(Timing.Learning, TimeProvider.System).ConfigureAwait(false);
            return connections.Take(new Housekeeping()).Statements;
        }
    }

    private async Task SaveAtFirstWriteAsync(WireDriver wire, ChannelReader<SweepCommand> commands)
    {
        ApplicationThreads.Leave();
        LibraryWork.Enter();
        Task firstWrite = commands.ReadAsync(_end.Token).AsTask();
        await firstWrite.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (firstWrite.IsCompletedSuccessfully)
        {
            _hasMetWrite = true;
            await state.CaptureAsync().ConfigureAwait(false);
        }

        wire.End();
    }

    /// <summary>Holds every request that may write, or take a lock that would block the checkpoint. It ends at the first.</summary>
    private sealed class WriteHolder(SweepTiming timing, Housekeeping housekeeping) : Scheduler(timing)
    {
        private bool _isHolding;

        protected override void Observe(SweepEvent happened)
        {
            if (happened is SweepEvent.RequestArrived { Request: var request } && MayWrite(request))
            {
                _isHolding = true;
                Emit(new SweepCommand.Hold(request.Id));
            }
        }

        protected override IEnumerable<Wait> Run()
        {
            yield return Until(() => _isHolding);
            Emit(new SweepCommand.Finish());
        }

        private bool MayWrite(WireRequest request) => request.Route is RequestRoute.Store or RequestRoute.Stub
            && (request.MayHaveEffect || request.Kind == RequestKind.Write) && !housekeeping.Resembles(request);
    }
}
