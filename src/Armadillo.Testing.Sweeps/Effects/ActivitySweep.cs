using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// A sweep whose points are activities and marked failure points. A point is the n-th hit of its group within the trace of the action, so
/// background work does not shift it.
/// </summary>
internal sealed class ActivitySweep(SweepHost host, Instance application, Func<CancellationToken, Task> actionAsync, SweepOptions options)
{
    private const string Before = "before ";
    private const string After = "after ";

    /// <summary>Returns whether the group of a point is that of an activity.</summary>
    public static bool IsActivity(string group) =>
        group.StartsWith(Before, StringComparison.Ordinal) || group.StartsWith(After, StringComparison.Ordinal);

    public async Task<SweepSummary> RunAsync()
    {
        application.Parts.FailurePoints.Check(Fail.Crash);
        var all = await RecordAsync().ConfigureAwait(false);
        var points = all.FindAll(point => options.Only is null || point.Id == options.Only);
        if (points.Count == 0)
        {
            throw new SweepException(
                all.Count == 0
                    ? $"The action passed no failure point of {application.Name}, so the sweep proves nothing. Its requests must carry "
                        + $"the trace id, as those of HttpClient do. {application.Parts.FailurePoints.Advice}".TrimEnd()
                    : $"The action does not pass '{options.Only}'. It passes: {string.Join(", ", all.Select(point => point.Id))}.",
                []);
        }

        var broken = new List<(Point Point, Exception Failure)>();
        foreach (var (index, point) in points.Index())
        {
            host.ShowProgress("sweep", $"point {index + 1} of {points.Count}, {point.Id}");
            if (await TryAsync(point).ConfigureAwait(false) is { } failure)
            {
                broken.Add((point, failure));
                if (options.StopAtFirstFailure)
                {
                    break;
                }
            }
        }

        if (broken.Count > 0)
        {
            throw CreateException(broken, points.Count);
        }

        var summary = Summarize(points);
        host.Write(summary.Text);
        options.OnSummary?.Invoke(summary);
        return summary;
    }

    private SweepSummary Summarize(List<Point> points)
    {
        var tried = points.ConvertAll(point => point.Id);
        string[] gaps =
        [
            "calls without an activity, such as a COMMIT, an acknowledgement and the commands of some cache clients, and files",
            "work without the trace id of the action, such as outbox relays and background jobs",
            "damage that appears after the invariant has held once, such as a duplicate after a redelivery",
        ];
        var text = new StringBuilder();
        text.AppendList($"The invariant holds at {SweepText.Count(points.Count, "point")} of {application.Name}:", tried);
        text.AppendList(
            "Not covered, because this sweep has only activities and marked points; [ObserveConnections] and a crash sweep cover more:",
            gaps);
        return new SweepSummary
        {
            Tried = tried,
            Gaps = [.. gaps.Select(gap => new SweepGap(GapKind.Points, gap))],
            Text = host.Mask(text.ToString().TrimStart()),
        };
    }

    private async Task<List<Point>> RecordAsync()
    {
        await host.PrepareAsync().ConfigureAwait(false);
        var (trace, hits) = (ActivityTraceId.CreateRandom(), new ConcurrentQueue<FailurePointHit>());
        application.FailurePoints.Passed += hits.Enqueue;
        try
        {
            await ActAsync(trace).ConfigureAwait(false);
            if (await host.WaitForInvariantAsync(options.RecoveryTimeout).ConfigureAwait(false) is { } failure)
            {
                throw new SweepException($"The invariant is broken even without a failure: {host.Describe(failure)}", [], failure);
            }
        }
        finally
        {
            application.FailurePoints.Passed -= hits.Enqueue;
        }

        var counts = new Dictionary<string, int>();
        var points = hits.Where(hit => hit.TraceId == trace.ToHexString())
            .Select(hit => new Point(hit.Group, counts[hit.Group] = counts.GetValueOrDefault(hit.Group) + 1, hit.Name)).ToList();

        // Only the end of an activity says what it does.
        return points.ConvertAll(point => point.Group.StartsWith(Before, StringComparison.Ordinal)
            && points.Find(other => other.Number == point.Number && other.Group == After + point.Group[Before.Length..]) is { } end
                ? point with { Name = Before + end.Name[After.Length..] }
                : point);
    }

    /// <returns>How the invariant is broken; null when it holds.</returns>
    private async Task<Exception?> TryAsync(Point point)
    {
        await host.PrepareAsync().ConfigureAwait(false);
        var trace = ActivityTraceId.CreateRandom();
        var fail = (options.Throw ? Fail.Throw() : Fail.Crash).AfterSkipping(point.Number - 1).Once();
        var active = application.FailurePoints.Set(point.Id, fail, hit => hit.Group == point.Group && hit.TraceId == trace.ToHexString());
        var action = ActAsync(trace);
        try
        {
            // The action fails with the application.
            await action.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await active.WaitForHitAsync(1, host.Timing.LatePoint / host.Timing.Multiplier, host.CancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException e)
        {
            throw new SweepException(
                $"The action passed '{point.Id}' when it was recorded, but not after a reset. It must make the same calls each time; "
                + "a cache in the application's memory can prevent that.",
                [],
                action.Exception?.InnerException ?? e);
        }
        finally
        {
            await application.FailurePoints.RemoveAsync([active], CancellationToken.None).ConfigureAwait(false);
        }

        if (!options.Throw)
        {
            await application.RestartAsync(host.CancellationToken).ConfigureAwait(false);
        }

        return await host.WaitForInvariantAsync(options.RecoveryTimeout).ConfigureAwait(false);
    }

    private Task ActAsync(ActivityTraceId trace) => host.CallAsync("The action", async token =>
    {
        using var activity = new Activity("sweep").SetParentId(trace, ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded).Start();
        await actionAsync(token).ConfigureAwait(false);
    });

    private SweepException CreateException(List<(Point Point, Exception Failure)> broken, int total)
    {
        var lines = broken.Select(entry =>
            $"  - {(options.Throw ? "threw" : "killed")} {host.Mask(entry.Point.Name)}: {host.Describe(entry.Failure)}\n"
            + $"    to try only this one: new {nameof(SweepOptions)} {{ {nameof(SweepOptions.Only)} = \"{entry.Point.Id}\" }}");
        var count = string.Create(CultureInfo.InvariantCulture, $"{broken.Count} of {total}");
        return new SweepException(
            $"The invariant is broken at {count} points of {application.Name}:\n{string.Join('\n', lines)}",
            broken.ConvertAll(entry => entry.Point.Id),
            broken[0].Failure);
    }

    private sealed record Point(string Group, int Number, string Name)
    {
        public string Id => string.Create(CultureInfo.InvariantCulture, $"{Group} #{Number}");
    }
}
