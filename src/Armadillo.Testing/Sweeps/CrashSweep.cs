using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Time;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// One sweep. A point is the n-th hit of its group within the trace of the action, so background work does not shift it.
/// </summary>
internal sealed class CrashSweep(
    Func<CancellationToken, Task> resetAsync,
    Instance application,
    Func<CancellationToken, Task> actionAsync,
    Func<CancellationToken, Task> invariantAsync,
    SweepOptions options,
    CancellationToken cancellationToken)
{
    private const string Before = "before ";
    private const string After = "after ";

    private static readonly TimeSpan _callTimeout = TimeSpan.FromSeconds(60);

    /// <summary>For a point that the application passes after it has responded.</summary>
    private static readonly TimeSpan _lateHitTimeout = TimeSpan.FromSeconds(10);

    private Deadlines Deadlines => application.Parts.Host.Deadlines;

    public async Task<IReadOnlyList<string>> RunAsync()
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
        foreach (var point in points)
        {
            if (await TryAsync(point).ConfigureAwait(false) is { } failure)
            {
                broken.Add((point, failure));
            }
        }

        return broken.Count == 0 ? points.ConvertAll(point => point.Id) : throw CreateException(broken, points.Count);
    }

    private async Task<List<Point>> RecordAsync()
    {
        await PrepareAsync().ConfigureAwait(false);
        var (trace, hits) = (ActivityTraceId.CreateRandom(), new ConcurrentQueue<FailurePointHit>());
        application.FailurePoints.Passed += hits.Enqueue;
        try
        {
            await ActAsync(trace).ConfigureAwait(false);
            if (await WaitForInvariantAsync().ConfigureAwait(false) is { } failure)
            {
                throw new SweepException($"The invariant is broken even without a failure: {Describe(failure)}", [], failure);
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
        await PrepareAsync().ConfigureAwait(false);
        var trace = ActivityTraceId.CreateRandom();
        var fail = (options.Throw ? Fail.Throw() : Fail.Crash).AfterSkipping(point.Number - 1).Once();
        var active = application.FailurePoints.Set(point.Id, fail, hit => hit.Group == point.Group && hit.TraceId == trace.ToHexString());
        var action = ActAsync(trace);
        try
        {
            // The action fails with the application.
            await action.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await active.WaitForHitAsync(1, _lateHitTimeout, cancellationToken).ConfigureAwait(false);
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
            await application.RestartAsync(cancellationToken).ConfigureAwait(false);
        }

        return await WaitForInvariantAsync().ConfigureAwait(false);
    }

    private async Task PrepareAsync()
    {
        await resetAsync(cancellationToken).ConfigureAwait(false);
        await (options.Arrange is { } arrange ? CallAsync("The arrangement", arrange) : Task.CompletedTask).ConfigureAwait(false);
    }

    private Task ActAsync(ActivityTraceId trace) => CallAsync("The action", async token =>
    {
        using var activity = new Activity("sweep").SetParentId(trace, ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded).Start();
        await actionAsync(token).ConfigureAwait(false);
    });

    private async Task<Exception?> WaitForInvariantAsync()
    {
        var (deadline, schedule) = (Deadlines.After(options.RecoveryTimeout), default(PollSchedule));
        while (true)
        {
            var isLastCheck = deadline.HasPassed;
            try
            {
                await CallAsync("The invariant", invariantAsync).ConfigureAwait(false);
                return null;
            }
            catch (Exception e) when (e is not InstanceCrashedException && !cancellationToken.IsCancellationRequested)
            {
                if (isLastCheck)
                {
                    return e;
                }
            }

            var pause = deadline.Clamp(schedule.Next(PollSchedule.LongestPause));
            await Task.Delay(pause, Deadlines.Time, cancellationToken).ConfigureAwait(false);
        }
    }

    private Task CallAsync(string name, Func<CancellationToken, Task> code) =>
        Callback.RunAsync($"{name} of the sweep", code, Deadlines.After(_callTimeout), cancellationToken);

    private string Describe(Exception failure) => Mask(failure.Message.ReplaceLineEndings(" "));

    private string Mask(string text) => application.Parts.Host.Secrets.ApplyWithNewFiles(text);

    private SweepException CreateException(List<(Point Point, Exception Failure)> broken, int total)
    {
        var lines = broken.Select(entry =>
            $"  - {(options.Throw ? "threw" : "killed")} {Mask(entry.Point.Name)}: {Describe(entry.Failure)}\n"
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
