using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Idle;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.Sweeps;

/// <summary>Adds what only the connections show to a wait for an idle system.</summary>
/// <param name="wire">The connections.</param>
/// <param name="consumerCount">The number of consumers that the system had before a failure.</param>
/// <param name="multiplier">The factor for timeouts.</param>
internal sealed class WireProbe(WireWatch wire, int consumerCount, double multiplier) : ActivityProbe
{
    /// <summary>Some clients wait five seconds before they reconnect. A consumer that needs longer may be gone for good.</summary>
    private static readonly TimeSpan _consumerPatience = TimeSpan.FromSeconds(10);

    /// <summary>Longer than the intervals of the polls that a sweep learns.</summary>
    private static readonly TimeSpan _pollPatience = TimeSpan.FromSeconds(2);

    public override Task ReadAsync(ActivitySample sample, CancellationToken cancellationToken)
    {
        wire.Invoke(() => Read(sample));
        return Task.CompletedTask;
    }

    private void Read(ActivitySample sample)
    {
        sample.AddProgress("the number of effects", wire.EffectCount.ToString(CultureInfo.InvariantCulture));
        var connections = wire.Connections;
        foreach (var exchange in connections.Select(connection => connection.Pending))
        {
            if (exchange is { Request: { Kind: RequestKind.Write, MayWait: false } request }
                && !wire.Housekeeping.HasPattern(RequestPattern.Of(exchange)))
            {
                sample.AddPending($"{exchange.Connection.Target.Server} is working on {request.Name}");
            }
        }

        var quietTime = Stopwatch.GetElapsedTime(wire.LastEffect);
        if (quietTime < _consumerPatience * multiplier && connections.Sum(connection => connection.ConsumerCount) < consumerCount)
        {
            sample.AddPending("a consumer has not subscribed again");
        }

        // An outbox relay finds its work only with its next poll.
        if (quietTime < _pollPatience * multiplier && wire.Housekeeping.FindNotSentSince(wire.LastEffect) is { } poll)
        {
            sample.AddPending($"the poll {poll.Name} has not been repeated since the last effect");
        }
    }
}
