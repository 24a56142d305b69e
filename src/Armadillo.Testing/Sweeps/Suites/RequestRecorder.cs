using System.Threading.Channels;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Links;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.TestLifetime;

namespace Armadillo.Testing.Sweeps.Suites;

/// <summary>
/// Watches the connections while an application handles one request of a test. It holds the first write until the data is saved, so a
/// request that only reads costs nothing.
/// </summary>
internal sealed class RequestRecorder : IAsyncDisposable
{
    private readonly List<(TopologyLease Lease, TopologyLinks Links, WireDriver Wire)> _watched = [];

    /// <returns>Null when another request or a sweep of the test itself is using the connections.</returns>
    public static async Task<RequestRecorder?> TryBeginAsync(IEnumerable<TopologyLease> leases)
    {
        var recorder = new RequestRecorder();
        foreach (var lease in leases)
        {
            var links = lease.Topology.Parts.Links!;
            var wire = new WireDriver(links, new WireClients(lease.Topology, swept: null), new HashSet<string>());
            if (!await links.TrySetGateAsync(wire).ConfigureAwait(false))
            {
                wire.Dispose();
                await recorder.DisposeAsync().ConfigureAwait(false);
                return null;
            }

            recorder._watched.Add((lease, links, wire));
        }

        return recorder;
    }

    /// <summary>Watches the idle system, and returns what it sends.</summary>
    public async Task<Housekeeping> LearnHousekeepingAsync(SweepTiming timing)
    {
        await Task.Delay(timing.Learning, TimeProvider.System).ConfigureAwait(false);
        var housekeeping = new Housekeeping();
        foreach (var (_, _, wire) in _watched)
        {
            ListRequests(wire).ForEach(logged => housekeeping.Learn(logged.Request, logged.Response));
            wire.Invoke(wire.Log.Clear);
        }

        return housekeeping;
    }

    /// <param name="host">The application.</param>
    /// <param name="housekeeping">What it sends while it is idle.</param>
    /// <param name="timing">The durations.</param>
    /// <param name="passAsync">Passes the request on to it.</param>
    public async Task<RecordedRequest> RecordAsync(
        ApplicationHost host, Housekeeping housekeeping, SweepTiming timing, Func<Task<CapturedRequest>> passAsync)
    {
        var commands = _watched.ConvertAll(watched => watched.Wire.Begin(new WriteHolder(timing, housekeeping)));
        using var end = new CancellationTokenSource();
        var saving = Task.Run(() => SaveAtFirstWriteAsync(commands, end.Token), CancellationToken.None);
        var captured = await passAsync().ConfigureAwait(false);
        await end.CancelAsync().ConfigureAwait(false);
        var (checkpoints, failure) = await saving.ConfigureAwait(false);
        var traffic = new List<RecordedTraffic>();
        foreach (var (lease, _, wire) in _watched)
        {
            var requests = ListRequests(wire).FindAll(logged => !housekeeping.Contains(logged.Request, logged.Response));
            traffic.Add(new RecordedTraffic(lease, requests, checkpoints.GetValueOrDefault(lease), housekeeping.Requests.Count == 0));
        }

        return new RecordedRequest(captured, host, traffic) { CheckpointFailure = failure };
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (_, links, wire) in _watched)
        {
            await links.SetGateAsync(null).ConfigureAwait(false);
            wire.Dispose();
        }
    }

    private static List<LoggedRequest> ListRequests(WireDriver wire) =>
        [.. wire.Invoke(wire.Log.List).OfType<LoggedRequest>().Where(logged => logged.Request.Route != RequestRoute.Entry)];

    private async Task<(Dictionary<TopologyLease, Checkpoint> Checkpoints, string? Failure)> SaveAtFirstWriteAsync(
        List<ChannelReader<SweepCommand>> commands, CancellationToken end)
    {
        ApplicationThreads.Leave();
        LibraryWork.Enter();
        var checkpoints = new Dictionary<TopologyLease, Checkpoint>();
        try
        {
            var first = await Task.WhenAny(commands.Select(reader => reader.ReadAsync(end).AsTask())).ConfigureAwait(false);
            foreach (var (lease, _, _) in first.IsCompletedSuccessfully ? _watched : [])
            {
                if (await lease.Baseline!.TryCaptureCheckpointAsync(lease.CleanupTimeout).ConfigureAwait(false) is { } checkpoint)
                {
                    checkpoints[lease] = checkpoint;
                }
            }

            return (checkpoints, null);
        }
        catch (Exception e)
        {
            // The test may have broken a server on purpose, and must go on.
            return (checkpoints, $"the data before it could not be saved: {_watched[0].Lease.Topology.HideSecrets(e.Message)}");
        }
        finally
        {
            _watched.ForEach(watched => watched.Wire.End());
        }
    }

    /// <summary>Holds every request that may write, and hands the run back at the first.</summary>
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
            && (request.MayHaveEffect || request.TransactionRole == TransactionRole.Write) && !housekeeping.Resembles(request);
    }
}
