using System.Globalization;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>The time that all parts of one cleanup share. Each server that the cleanup starts adds its start timeout, once.</summary>
internal sealed class CleanupClock(Topology topology, TimeSpan timeout)
{
    private readonly Dictionary<Instance, object?> _runs =
        topology.Instances.ToDictionary(instance => instance, instance => instance.GetLastRun());

    private readonly List<Instance> _started = [];
    private Deadline _deadline = Deadline.After(timeout, topology.Parts.Services.Time);

    /// <summary>Runs a part of the cleanup, and cancels it when the time is over.</summary>
    /// <param name="activity">Names the part in the message, for example <c>the reset</c>.</param>
    /// <param name="cleanUpAsync">The part.</param>
    /// <exception cref="TimeoutException">The time is over.</exception>
    public async Task RunAsync(string activity, Func<CancellationToken, Task> cleanUpAsync)
    {
        using var cancellation = new CancellationTokenSource();
        var work = cleanUpAsync(cancellation.Token);
        do
        {
            using var limit = _deadline.CreateTokenSource(CancellationToken.None);
            await work.WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!work.IsCompleted && TryExtend());

        if (work.IsCompleted)
        {
            await work.ConfigureAwait(false);
            return;
        }

        await cancellation.CancelAsync().ConfigureAwait(false);
        try
        {
            await work.ConfigureAwait(false);
        }
        catch (OperationCanceledException e)
        {
            var starts = _started.Count == 0 ? "" : $" and the StartTimeout of {string.Join(", ", _started.Select(server => server.Name))}";
            throw new TimeoutException(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{activity} was still in progress after {timeout.TotalSeconds:0.#} s (Tests:CleanupTimeout){starts}."),
                e);
        }
    }

    private bool TryExtend()
    {
        var started = topology.Instances.Except(_started)
            .Where(instance => instance.State == InstanceState.Starting || instance.GetLastRun() != _runs.GetValueOrDefault(instance))
            .ToList();
        if (started.Count == 0)
        {
            return false;
        }

        _started.AddRange(started);
        var timeouts = started.ConvertAll(instance => instance.Plan.Spec.StartTimeout);
        _deadline = timeouts.Contains(Timeout.InfiniteTimeSpan)
            ? Deadline.Never
            : topology.Parts.Deadlines.After(timeouts.Aggregate((sum, next) => sum + next));
        return true;
    }
}
