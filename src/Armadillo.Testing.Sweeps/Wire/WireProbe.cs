using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>Adds what only the connections show to a wait for an idle system.</summary>
/// <param name="wire">The connections.</param>
/// <param name="consumerCount">The number of consumers that the system had before a failure.</param>
/// <param name="timing">The durations.</param>
internal sealed class WireProbe(WireDriver wire, int consumerCount, SweepTiming timing) : ActivityProbe
{
    /// <summary>What the probe had stopped waiting for at its last read.</summary>
    public List<string> GivenUp { get; } = [];

    public override Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        wire.Invoke(() => Read(sample));
        return Task.CompletedTask;
    }

    private void Read(ActivitySample sample)
    {
        GivenUp.Clear();
        var activity = wire.Activity;
        sample.AddProgress("the number of effects", activity.EffectCount.ToString(CultureInfo.InvariantCulture));
        sample.InterruptedTransactions = [.. wire.InterruptedTransactions];
        var connections = wire.Connections;
        foreach (var exchange in connections.Select(connection => connection.Pending))
        {
            // A standby may wait for a lock forever, so only a request that writes counts.
            var writes =
                exchange?.Request is { MayWait: false } and ({ MayHaveEffect: true } or { TransactionRole: TransactionRole.Write });

            // An unreadable request may get no response at all.
            if (writes && wire.Describe(exchange!) is { Route: not RequestRoute.Internal, IsUnreadable: false } request
                && !activity.Housekeeping.Resembles(request))
            {
                sample.AddPending($"{request.Pattern.Server} is working on {request.Pattern.Name}");
            }
        }

        var quietTime = Stopwatch.GetElapsedTime(activity.LastEffect);
        if (connections.Sum(connection => connection.ConsumerCount) < consumerCount)
        {
            AddPending("a consumer has not subscribed again", timing.Resumption);
        }

        // An outbox relay finds its work only with its next poll.
        if (activity.ListOverduePolls().FirstOrDefault() is { } poll)
        {
            AddPending($"the poll {poll} has not been repeated", timing.PollTimeout);
        }

        void AddPending(string description, TimeSpan patience)
        {
            if (quietTime < patience)
            {
                sample.AddPending(description);
            }
            else
            {
                GivenUp.Add($"{description} within {SweepTiming.Format(patience)} of the last effect");
            }
        }
    }
}
