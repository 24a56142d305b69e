using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.Runs;

/// <summary>
/// The body of a running test. A crash of an instance ends it, even when it waits for something else. It is abandoned when it does
/// not end after a cancellation.
/// </summary>
internal sealed class TestBody(Task body, ITestRun run, ITestTopologies topologies, TimeProvider time)
{
    private static readonly TimeSpan _crashGracePeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _endTimeout = TimeSpan.FromSeconds(5);

    /// <exception cref="InstanceCrashedException">An instance crashed, and the body did not end by itself.</exception>
    /// <exception cref="TimeoutException">Nothing has happened for too long.</exception>
    /// <exception cref="TaskCanceledException">The framework cancelled the test, and the body did not end.</exception>
    public async Task WaitAsync(Action cancel)
    {
        using var waitCancellation = new CancellationTokenSource();
        var crash = WaitForCrashAsync(waitCancellation.Token);
        var silence = WaitForSilenceAsync(waitCancellation.Token);
        var cancellation = Task.Delay(Timeout.InfiniteTimeSpan, time, run.CancellationToken);
        try
        {
            var completedTask = await Task.WhenAny(body, crash, silence, cancellation).ConfigureAwait(false);
            if (completedTask == crash)
            {
                var report = await crash.ConfigureAwait(false);
                cancel();
                await WaitBrieflyAsync().ConfigureAwait(false);
                if (!body.IsCompleted || body.IsCanceled)
                {
                    throw new InstanceCrashedException(report);
                }
            }
            else if (completedTask == silence)
            {
                var exception = await silence.ConfigureAwait(false);
                cancel();
                await WaitBrieflyAsync().ConfigureAwait(false);
                throw exception;
            }
            else if (completedTask == cancellation)
            {
                await WaitBrieflyAsync().ConfigureAwait(false);
                if (!body.IsCompleted)
                {
                    throw new TaskCanceledException("The test was cancelled and did not end within five seconds; it was abandoned.");
                }
            }

            await body.ConfigureAwait(false);
        }
        finally
        {
            await waitCancellation.CancelAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Gives a cancelled test body five seconds to end.</summary>
    public async Task WaitBrieflyAsync()
    {
        if (!body.IsCompleted)
        {
            using var delayCancellation = new CancellationTokenSource();
            await Task.WhenAny(body, Task.Delay(_endTimeout, time, delayCancellation.Token)).ConfigureAwait(false);
            await delayCancellation.CancelAsync().ConfigureAwait(false);
        }
    }

    private async Task<TimeoutException> WaitForSilenceAsync(CancellationToken cancellationToken)
    {
        var method = $"{run.Test.ClassName}.{run.Test.MethodName}";
        while (true)
        {
            // A first use adds a topology, which may have a silence timeout.
            using var watch = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var added = topologies.Added;
            List<TopologyParts> parts = [.. topologies.Current.Select(topology => topology.Parts)];
            var silence = SilenceWatch.WaitAsync(parts, "The test", method, () => run.OutputLength, watch.Token);
            if (await Task.WhenAny(silence, added).ConfigureAwait(false) == silence)
            {
                return await silence.ConfigureAwait(false);
            }

            await watch.CancelAsync().ConfigureAwait(false);
        }
    }

    /// <summary>A test may wait for a crash and then accept it, so a crash counts only when it is still pending a moment later.</summary>
    private async Task<CrashReport> WaitForCrashAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var added = topologies.Added;
            var crashed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            var registrations = topologies.Current
                .Select(topology => topology.Parts.Crashes.CrashToken.Register(() => crashed.TrySetResult())).ToList();
            try
            {
                if (await Task.WhenAny(crashed.Task, added).WaitAsync(cancellationToken).ConfigureAwait(false) == added)
                {
                    continue;
                }
            }
            finally
            {
                registrations.ForEach(registration => registration.Dispose());
            }

            await Task.Delay(_crashGracePeriod, time, cancellationToken).ConfigureAwait(false);
            var reports = topologies.Current.Select(topology => topology.CrashReports.FirstUnaccepted);
            if (reports.FirstOrDefault(report => report is not null) is { } report)
            {
                return report;
            }
        }
    }
}

/// <summary>The topologies that a running test has. A first use of a fixture adds one.</summary>
internal interface ITestTopologies
{
    IReadOnlyList<Topology> Current { get; }

    /// <summary>Completes when the next topology is added.</summary>
    Task Added { get; }
}
