using Armadillo.Testing.Chaos.Nemeses;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Chaos;

/// <content>Failure points as faults. One takes effect when it is hit.</content>
public sealed partial class Nemesis
{
    /// <summary>Sets a failure point of applications or servers, and clears it when the fault ends.</summary>
    /// <param name="target">The instances.</param>
    /// <param name="name">The name of the point.</param>
    /// <param name="fail">The action of the point. An application that crashes there is restarted when the fault ends.</param>
    public static Nemesis FailurePoint(Target target, string name, Fail fail) =>
        Of(DescribePoint(name, fail), target, (disruption, description, servers, _) =>
            disruption.ApplyAsync(description, servers.Where(IsRunning), async server =>
            {
                var point = await disruption.Pool.CallAsync($"Setting the {description}", SetAsync, Uncancellable).ConfigureAwait(false);
                return async () =>
                {
                    var effect = await ClearAsync(point).ConfigureAwait(false);
                    await StartIfStoppedAsync(server).ConfigureAwait(false);
                    return effect;
                };

                Task<ActiveFailurePoint> SetAsync(CancellationToken token) =>
                    server.FailurePoints.SetAsync(name, fail.AllowNoEffect(), token);
            }));

    /// <summary>Sets a failure point of code that runs in the test process, and clears it when the fault ends.</summary>
    /// <param name="points">The failure points that the test class receives in its constructor.</param>
    /// <param name="name">The name of the point.</param>
    /// <param name="fail">The action of the point.</param>
    public static Nemesis FailurePoint(FailurePointSet points, string name, Fail fail)
    {
        ArgumentNullException.ThrowIfNull(points);
        var description = DescribePoint(name, fail);
        return new(description, static _ => { }, (disruption, token) => disruption.ApplyAsync(description, [points], async set =>
        {
            var point = await set.SetAsync(name, fail.AllowNoEffect(), token).ConfigureAwait(false);
            return () => ClearAsync(point);
        }));
    }

    private static string DescribePoint(string name, Fail fail)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentNullException.ThrowIfNull(fail);
        return $"failure point '{name}' ({fail})";
    }

    private static async Task<FaultEffect> ClearAsync(ActiveFailurePoint point)
    {
        await point.DisposeAsync().ConfigureAwait(false);
        try
        {
            if (await point.CountHitsAsync().ConfigureAwait(false) == 0)
            {
                // Its exception suggests the nearest name that was passed.
                await point.WaitForHitAsync(1, TimeSpan.FromTicks(1)).ConfigureAwait(false);
            }

            return FaultEffect.Occurred;
        }
        catch (TimeoutException e)
        {
            return new FaultEffect(false, e.Message);
        }
        catch (Exception e) when (e is NotSupportedException or InvalidOperationException)
        {
            return new FaultEffect(null, e.Message);
        }
    }
}
