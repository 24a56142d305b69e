using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Idle;

/// <summary>
/// Waits until the servers and applications of one topology are idle. It uses the system's clock, because servers do not follow an
/// injected one.
/// </summary>
/// <remarks>
/// <para>
/// A probe reads what has changed: the blocks in PostgreSQL's write-ahead log, MongoDB's oplog, the keys that Redis invalidates, and the
/// tables to which MariaDB has counted writes. On existing servers, and on ArangoDB, it compares all data after a write.
/// </para>
/// <para>
/// <c>Hosts</c> learns of applications in the test process from the diagnostic events of the generic host, and follows their threads
/// through an <c>AsyncLocal</c>, because the CPU time of the process would also count other tests.
/// </para>
/// <para>
/// It reads an <c>ActivityProbe</c> for each server and application every 25 ms, and <c>ActivityHistory</c> decides whether the system is
/// idle.
/// </para>
/// </remarks>
internal static class IdleWatch
{
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Limit for one read, so that a server that hangs is named in the result.</summary>
    private static readonly TimeSpan _readTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Waits, and disposes the probes.</summary>
    /// <param name="request">What to watch, and for how long.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public static async Task<IdleResult> WaitAsync(IdleRequest request, CancellationToken cancellationToken)
    {
        ApplicationThreads.Leave();
        LibraryWork.EnterPolling();
        var history = new ActivityHistory(request.Rules);
        var start = request.Clock.GetTimestamp();
        try
        {
            for (var isFirstRound = true; ; isFirstRound = false)
            {
                var roundStart = request.Clock.GetElapsedTime(start);
                var samples = await Task.WhenAll(request.Sources.Select(source => ReadAsync(source, cancellationToken)))
                    .ConfigureAwait(false);
                if (isFirstRound && request.Rules.IsStartup && !Array.Exists(samples, sample => sample.HasClients))
                {
                    return new IdleResult(IdleVerdict.Idle, [], []);
                }

                var interrupted = samples.SelectMany(sample => sample.InterruptedTransactions).ToList();
                foreach (var (source, sample) in request.Sources.Zip(samples))
                {
                    interrupted.ForEach(sample.RemoveTransaction);
                    history.Add(source.Name, sample, request.Clock.GetElapsedTime(start));
                }

                var verdict = history.EndRound(roundStart);
                if (verdict != IdleVerdict.Undecided || request.Deadline.HasPassed)
                {
                    var moves = verdict == IdleVerdict.StillGrowing ? history.ListGrowth() : history.ListRecentMoves();
                    return new IdleResult(verdict, moves, history.NewHeartbeats);
                }

                await Task.Delay(_pollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            foreach (var source in request.Sources)
            {
                await source.Probe.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns whether a condition keeps holding for a source, or one cannot be read, and disposes the probes.</summary>
    /// <param name="sources">The probes.</param>
    /// <param name="condition">The condition.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public static async Task<bool> MayPersistAsync(
        IReadOnlyList<WatchedProbe> sources, Func<ActivitySample, bool> condition, CancellationToken cancellationToken)
    {
        // A server needs a moment to notice that a connection has been closed.
        const int MaxRounds = 40;
        LibraryWork.EnterPolling();
        try
        {
            for (var round = 0; round < MaxRounds; round++)
            {
                var samples = await Task.WhenAll(sources.Select(source => ReadAsync(source, cancellationToken))).ConfigureAwait(false);
                if (!Array.Exists(samples, sample => condition(sample) || sample.IsUnreadable))
                {
                    return false;
                }

                await Task.Delay(_pollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }

            return true;
        }
        finally
        {
            foreach (var source in sources)
            {
                await source.Probe.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    private static async Task<ActivitySample> ReadAsync(WatchedProbe source, CancellationToken cancellationToken)
    {
        var sample = new ActivitySample();
        if (source.Instance is { State: InstanceState.Starting })
        {
            sample.AddPending("it is starting");
            return sample;
        }

        if (source.Instance is { State: not InstanceState.Running })
        {
            return sample;
        }

        try
        {
            var deadline = Deadline.After(_readTimeout, TimeProvider.System);
            await Callback.RunAsync("The probe", token => source.Probe.ReadAsync(sample, token), deadline, cancellationToken)
                .ConfigureAwait(false);
            return sample;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            var failed = new ActivitySample { IsUnreadable = true };
            failed.AddPending($"its activity cannot be read ({e.Message.ReplaceLineEndings(" ")})");
            return failed;
        }
    }
}

/// <summary>One wait for an idle system. The wait for a start ends at once when no source has a client.</summary>
/// <param name="Sources">What is watched.</param>
/// <param name="Rules">What counts as idle, and when the wait fails.</param>
/// <param name="Deadline">The end of the test or the run.</param>
internal sealed record IdleRequest(IReadOnlyList<WatchedProbe> Sources, IdleRules Rules, Deadline Deadline)
{
    /// <summary>Measures the quiet period. An application that stands at a breakpoint is not idle.</summary>
    public TimeProvider Clock { get; init; } = DebuggerClock.Shared;
}

/// <summary>How a wait for an idle system ended.</summary>
/// <param name="Verdict">Undecided when the deadline has passed.</param>
/// <param name="Moves">What moved last.</param>
/// <param name="NewHeartbeats">What this wait has begun to ignore.</param>
internal sealed record IdleResult(IdleVerdict Verdict, IReadOnlyList<Move> Moves, IReadOnlyCollection<string> NewHeartbeats);
