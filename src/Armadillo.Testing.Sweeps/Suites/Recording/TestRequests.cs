using System.Globalization;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Runs;
using Armadillo.Testing.TestBeds;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Records the requests of one test, and keeps them until it ends. The connections do not show whose statement they carry, so requests
/// that the test sends at once are passed on one after the other. Safe for use from several threads.
/// </summary>
/// <param name="scope">The test's fixtures.</param>
/// <param name="test">The test.</param>
/// <param name="ledger">Gets the requests that are not kept.</param>
/// <param name="listFixtures">Returns the fixtures that an application is known to use.</param>
internal sealed class TestRequests(
    TestScope scope, TestIdentity test, SuiteLedger ledger, Func<ApplicationHost, List<TestBed>> listFixtures) : IDisposable
{
    private readonly Lock _lock = new();
    private readonly List<LiveRequest> _writers = [];
    private readonly List<LiveRequest> _waiting = [];
    private RequestRecorder? _current;
    private bool _isDisposed;

    /// <summary>The leases on the fixtures that observe their connections.</summary>
    public List<TopologyLease> Leases =>
        [.. scope.Leases.Declared.Where(lease => lease.Topology.Parts.Links is not null).OrderBy(lease => lease.TestBed.Order)];

    /// <summary>Returns whether an application is known to have the address of one of the test's servers.</summary>
    public bool Serves(ApplicationHost host) => Leases.Exists(lease => lease.Topology.Activity.Hosts.Contains(host));

    /// <summary>Passes a request on to its application, and keeps it or lists it in the ledger.</summary>
    /// <param name="host">The application.</param>
    /// <param name="getHousekeepingAsync">Returns what the idle system sends, for which it may call the function it gets.</param>
    /// <param name="passAsync">Passes the request on.</param>
    public async Task RecordAsync(
        ApplicationHost host,
        Func<SweptServers, Func<Task<Housekeeping>>, Task<Housekeeping>> getHousekeepingAsync,
        Func<Task<CapturedRequest>> passAsync)
    {
        if (Leases.Exists(lease => lease.Topology.Parts.Host.RequestPoints.All.Any(point => point.IsOn)))
        {
            // Its copies would run without the failure that its test has arranged.
            LeaveOut(await passAsync().ConfigureAwait(false), "its test has set a failure point", onlyIfUnsafe: true);
            return;
        }

        var recorder = new RequestRecorder(host, new RequestState(Leases));
        if (await WaitForTurnAsync(recorder).ConfigureAwait(false) is { } outer)
        {
            await PassWithinAsync(outer, host, passAsync).ConfigureAwait(false);
            return;
        }

        try
        {
            var isWatched = await recorder.TryBeginAsync(learnAsync => getHousekeepingAsync(recorder.State.Servers, learnAsync))
                .ConfigureAwait(false);
            if (!isWatched)
            {
                await FinishAsync(recorder).ConfigureAwait(false);
                var swept = await passAsync().ConfigureAwait(false);
                LeaveOut(swept, "it was sent by a sweep of the test itself", onlyIfUnsafe: true, hasWritten: false);
                return;
            }

            var known = listFixtures(host);
            var captured = await passAsync().ConfigureAwait(false);
            var wasCutOff = recorder.IsEnding;
            await recorder.WaitForLateWriteAsync().ConfigureAwait(false);
            var traffic = await recorder.EndAsync().ConfigureAwait(false);
            var unwatched = listFixtures(host).Except(recorder.State.Leases.Select(lease => lease.TestBed)).ToList();
            if (unwatched.Except(known).FirstOrDefault() is { } late)
            {
                LeaveOut(captured, $"its application first asked for {late.FixtureName} during it", onlyIfUnsafe: false);
                recorder.State.Dispose();
                return;
            }

            recorder.State.Complete(host, traffic.Statements, unwatched.FirstOrDefault()?.FixtureName);
            Add(recorder, captured, traffic, wasCutOff);
        }
        finally
        {
            await FinishAsync(recorder).ConfigureAwait(false);
        }
    }

    /// <summary>Ends the recording of a request that is still running, and returns the requests that have not been examined.</summary>
    public async Task<List<LiveRequest>> TakeAsync()
    {
        if (Volatile.Read(ref _current) is { } running)
        {
            // A server may complete its response before the pipeline has returned.
            await WaitOrCutOffAsync(running, running.Timing.Silence).ConfigureAwait(false);
        }

        lock (_lock)
        {
            List<LiveRequest> due = [.. _waiting];
            _waiting.Clear();
            return due;
        }
    }

    /// <summary>Returns whether a request to an application has not been examined, or is still running.</summary>
    public bool HasWaiting(ApplicationHost host)
    {
        lock (_lock)
        {
            return _current?.Host == host || _waiting.Exists(request => request.Host == host);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _writers.ForEach(request => request.State.Dispose());
            _waiting.ForEach(request => LeaveOut(request.Captured, "it was sent after its test had ended", request.OnlyReads));
        }
    }

    /// <returns>The recording of a request to another application, which may be waiting for this one; null for none.</returns>
    private async Task<RequestRecorder?> WaitForTurnAsync(RequestRecorder recorder)
    {
        while (Interlocked.CompareExchange(ref _current, recorder, null) is { } running)
        {
            await running.Begun.ConfigureAwait(false);
            if (running.Host == recorder.Host)
            {
                // A stream or a long poll may wait for the very request that waits for it.
                await WaitOrCutOffAsync(running, running.Timing.Backoff).ConfigureAwait(false);
            }
            else if (Serves(recorder.Host) && !Serves(running.Host))
            {
                // A gateway has no data of its own, and the request that it makes is the one to sweep.
                await FinishAsync(running).ConfigureAwait(false);
            }
            else if (!running.Finished.Task.IsCompleted)
            {
                return running;
            }
        }

        return null;
    }

    private async Task WaitOrCutOffAsync(RequestRecorder running, TimeSpan patience)
    {
        await running.Begun.ConfigureAwait(false);
        await running.Finished.Task.WaitAsync(patience, DebuggerClock.Shared).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await FinishAsync(running).ConfigureAwait(false);
    }

    private async Task FinishAsync(RequestRecorder recorder)
    {
        await ((Task)recorder.EndAsync()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.CompareExchange(ref _current, null, recorder);
        recorder.Finished.TrySetResult();
    }

    private async Task PassWithinAsync(RequestRecorder outer, ApplicationHost host, Func<Task<CapturedRequest>> passAsync)
    {
        outer.WasOverlapped |= Serves(host);
        var captured = await passAsync().ConfigureAwait(false);
        if (Serves(host))
        {
            LeaveOut(captured, "it overlapped with a request to another application", onlyIfUnsafe: false);
        }
        else
        {
            ledger.AddWithoutServer(captured.Route);
        }
    }

    private void Add(RequestRecorder recorder, CapturedRequest captured, ObservedTraffic traffic, bool wasCutOff)
    {
        var state = recorder.State;
        var statements = IgnoredWrites.Remove(traffic.Statements, statement => ledger.Ignored.CoversWrites(statement.Request));
        var original = new RequestRun(captured.Status.ToString(CultureInfo.InvariantCulture), captured.User, statements)
        {
            HasIgnoredWrites = IgnoredWrites.HasRemovedEffect(traffic.Statements, statements),
            HousekeepingEffects = traffic.HousekeepingEffects.FindAll(statement => !ledger.Ignored.CoversWrites(statement.Request)),
            DataBefore = state.ServerWithoutCheckpoint is null ? new Dictionary<DataColumn, string>() : state.Digest,
        };
        var mayWrite = !LiveRequest.HasSafeMethod(captured) || captured.Status is >= 400 and < 500;
        var mayRace = captured is { Status: < 400, Obstacle: null } && traffic.Statements.Count > 0
            && ledger.Sweeps.Contains(SweepKinds.Races);
        if (!ledger.Includes(LiveRequest.NameRoute(captured)) && !original.HasEffect)
        {
            ledger.AddUnselected();
        }
        else if (state.Blindness is { } blindness && !original.HasEffect)
        {
            LeaveOut(captured, blindness, onlyIfUnsafe: true);
        }
        else if (state.Used.Count == 0)
        {
            ledger.AddWithoutServer(captured.Route);
        }
        else if (wasCutOff)
        {
            LeaveOut(captured, captured.Obstacle ?? "it was still running when its test went on", onlyIfUnsafe: false, original.HasEffect);
        }
        else if (!original.HasEffect && (captured.Route is null || !(mayWrite || mayRace || original.NeedsSweep)))
        {
            ledger.AddWithoutWrite(captured.Route, original.Status);
        }
        else if (TryKeep(CreateRequest(recorder, captured, original)))
        {
            return;
        }

        state.Dispose();
    }

    private static LiveRequest CreateRequest(RequestRecorder recorder, CapturedRequest captured, RequestRun original)
    {
        var state = recorder.State;
        string? circumstance = null;
        if (recorder.WasOverlapped)
        {
            circumstance = "it overlapped with a request to another application";
        }
        else if (state.ServerWithoutCheckpoint is { } server)
        {
            circumstance = $"{server} has no checkpoints, so it was reset, and the earlier requests of the test were sent again";
        }

        return new LiveRequest(captured, recorder.Host, original, state)
        {
            Obstacle = captured.Obstacle ?? state.Obstacle,
            Circumstance = circumstance,
            Blindness = state.Blindness,
        };
    }

    private bool TryKeep(LiveRequest request)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                LeaveOut(request.Captured, "it was sent after its test had ended", request.OnlyReads);
                return false;
            }

            if (request.Original.NeedsSweep)
            {
                request.Previous = _writers.LastOrDefault();
                _writers.Add(request);
            }
            else
            {
                request.State.Dispose();
            }

            if (ledger.Includes(request.Route))
            {
                _waiting.Add(request);
            }
            else
            {
                ledger.AddUnselected();
            }

            return true;
        }
    }

    private void LeaveOut(CapturedRequest request, string reason, bool onlyIfUnsafe, bool? hasWritten = null) =>
        UnwatchedRequests.Add(ledger, request, reason, test, onlyIfUnsafe, hasWritten);
}
