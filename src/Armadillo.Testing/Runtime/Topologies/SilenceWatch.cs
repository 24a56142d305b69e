using Armadillo.Testing.Kits;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Topologies;

/// <summary>Notices that nothing happens any more: no server has written a line, and nothing has changed.</summary>
internal static class SilenceWatch
{
    /// <summary>Waits until it has been silent for the time that the options allow; forever when they allow any.</summary>
    /// <param name="topologies">The topologies in which something may happen.</param>
    /// <param name="what">What is silent, for the exception.</param>
    /// <param name="testMethod">Full name of the running test method; null when there is none.</param>
    /// <param name="getOutputLength">Grows when the test writes something.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>An exception with the places in which the test and the servers are.</returns>
    public static async Task<TimeoutException> WaitAsync(
        IReadOnlyList<TopologyParts> topologies, string what, string? testMethod, Func<int> getOutputLength, CancellationToken cancellationToken)
    {
        var timeout = topologies
            .Max(parts => parts.Services.LifecycleOptions.SilenceTimeout is { } silence ? parts.Deadlines.Scale(silence) : (TimeSpan?)null)
            ?? Timeout.InfiniteTimeSpan;
        var time = topologies.Count > 0 ? topologies[0].Services.Time : TimeProvider.System;
        var (lastSign, outputLength) = (time.GetUtcNow(), getOutputLength());
        var remaining = timeout;
        do
        {
            var stoppedTime = DebuggerClock.Shared.StoppedTime;
            await Task.Delay(remaining, Deadline.GetClock(time), cancellationToken).ConfigureAwait(false);
            if (DebuggerClock.Shared.StoppedTime != stoppedTime)
            {
                // Somebody has been at a breakpoint.
                lastSign = time.GetUtcNow();
            }

            if (getOutputLength() is var length && length != outputLength)
            {
                // When the test has written it is not known, so the time starts again.
                (lastSign, outputLength) = (time.GetUtcNow(), length);
            }

            lastSign = topologies.Select(GetLastSign).Append(lastSign).Max();
            remaining = timeout - (time.GetUtcNow() - lastSign);
        }
        while (remaining > TimeSpan.Zero);

        var places = new List<string>();
        foreach (var parts in topologies)
        {
            if (testMethod is not null && places.Count == 0 && await parts.Hangs.ReadTestStacksAsync(testMethod).ConfigureAwait(false) is { } test)
            {
                places.Add(test.ToString());
            }

            places.AddRange((await parts.Hangs.ReadAllStacksAsync().ConfigureAwait(false)).Select(stacks => stacks.ToString()));
        }

        places = places.Count > 0 ? places : ["no server is running"];
        return new TimeoutException($"{what} was silent for {timeout.TotalSeconds:0.#} s ({nameof(LifecycleOptions.SilenceTimeout)}): {string.Join("; ", places)}.");
    }

    private static DateTimeOffset GetLastSign(TopologyParts parts) =>
        parts.Instances.Select(instance => instance.Log.Tail(1)).Where(lines => lines.Count > 0).Select(lines => lines[0].Time).Append(parts.Events.Events[^1].Time).Max();
}
