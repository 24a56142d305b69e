using System.Collections.Concurrent;
using System.Diagnostics;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;

namespace Armadillo.Testing.Idle;

/// <summary>
/// Waits until the servers and applications of one topology are idle. It uses the system's clock, because servers do not follow an
/// injected one.
/// </summary>
internal sealed class IdleWatch
{
    private const int MaxReportedMoves = 5;

    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(25);

    /// <summary>Limit for one read, so that a server that hangs is named in the result.</summary>
    private static readonly TimeSpan _readTimeout = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<string, bool> _heartbeats = [];

    /// <summary>Waits, and disposes the probes.</summary>
    /// <param name="request">What to watch, and for how long.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task<IdleResult> WaitAsync(IdleRequest request, CancellationToken cancellationToken)
    {
        ApplicationThreads.Leave();
        LibraryWork.EnterPolling();
        var history = new ActivityHistory(request.QuietPeriod, _heartbeats, request.LoadFactor);
        var clock = Stopwatch.StartNew();
        try
        {
            for (var isFirstRound = true; ; isFirstRound = false)
            {
                var roundStart = clock.Elapsed;
                var samples = await Task.WhenAll(request.Sources.Select(source => ReadAsync(source, cancellationToken)))
                    .ConfigureAwait(false);
                if (isFirstRound && request.NeedsClients && !Array.Exists(samples, sample => sample.HasClients))
                {
                    return new IdleResult(IsIdle: true, [], []);
                }

                foreach (var (source, sample) in request.Sources.Zip(samples))
                {
                    history.Add(source.Name, sample, clock.Elapsed);
                }

                if (history.EndRound(roundStart))
                {
                    return new IdleResult(IsIdle: true, [], history.NewHeartbeats);
                }

                var moves = history.ListRecentMoves(MaxReportedMoves);
                if (request.Deadline.HasPassed && moves.Count > 0)
                {
                    return new IdleResult(IsIdle: false, moves, history.NewHeartbeats);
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
            var failed = new ActivitySample();
            failed.AddPending($"its activity cannot be read ({e.Message.ReplaceLineEndings(" ")})");
            return failed;
        }
    }
}

/// <summary>One wait for an idle system.</summary>
/// <param name="Sources">What is watched.</param>
/// <param name="QuietPeriod">How long nothing may happen.</param>
/// <param name="Deadline">When the wait gives up.</param>
internal sealed record IdleRequest(IReadOnlyList<WatchedProbe> Sources, TimeSpan QuietPeriod, Deadline Deadline)
{
    /// <summary>Whether the wait ends at once when no source has a client.</summary>
    public bool NeedsClients { get; init; }

    /// <summary>How many times longer computing takes than on an idle machine.</summary>
    public double LoadFactor { get; init; } = 1;
}

/// <summary>How a wait for an idle system ended.</summary>
/// <param name="IsIdle">False when the deadline has passed.</param>
/// <param name="Moves">What kept moving.</param>
/// <param name="NewHeartbeats">What this wait has begun to ignore.</param>
internal sealed record IdleResult(bool IsIdle, IReadOnlyList<string> Moves, IReadOnlyList<string> NewHeartbeats);
