using System.Globalization;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Chaos.Nemeses;
using Armadillo.Testing.Chaos.Reports;
using Armadillo.Testing.Chaos.Workloads;

namespace Armadillo.Testing.Chaos.Runs;

/// <summary>Applies the faults of a schedule, one after another, while clients run a workload.</summary>
internal sealed class ScheduleRun
{
    /// <summary>Timers have a limit, which a timeout would exceed while a debugger multiplies it.</summary>
    private static readonly TimeSpan _longestTimeout = TimeSpan.FromDays(40);

    private readonly ServerPool _pool;
    private readonly Schedule _schedule;
    private readonly ChaosOptions _options;
    private readonly OperationCaller _caller;
    private readonly WorkloadRun _workload;
    private readonly ClientPool _clients;
    private readonly RunLog _log = new();

    public ScheduleRun(ServerPool pool, Schedule schedule, Workload workload, int clientCount, ChaosOptions options)
    {
        (_pool, _schedule, _options) = (pool, schedule, options);
        var timeout = options.OperationTimeout * pool.Topology.TimeoutMultiplier;
        _caller = new OperationCaller(timeout < _longestTimeout ? timeout : _longestTimeout, options.HadNoEffect);
        var runId = $"chaos_{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        var settleTimeout = options.SettleTimeout * pool.Topology.TimeoutMultiplier;
        _workload = workload.Begin(new WorkloadContext(runId, clientCount, _caller, options.EveryClientMustRecover, settleTimeout));

        // Not the numbers that the schedule was made of.
        var seeds = new Random(schedule.Seed ^ 0x2545F491);
        List<ChaosClient> clients = [.. Enumerable.Range(0, clientCount).Select(number => new ChaosClient(number, seeds.Next(), runId))];
        _clients = new ClientPool(_workload, clients, options.OperationInterval);
    }

    private Topology Topology => _pool.Topology;

    /// <summary>Returns only when no fault is active and no client runs.</summary>
    public async Task<RunResult> RunAsync(CancellationToken cancellationToken)
    {
        Topology.Events.Append(new Note($"chaos: run with {ReportText.SeedVariable}={_schedule.Replay}"));
        await _pool.CallAsync(nameof(ChaosOptions.Arrange), ArrangeAsync, cancellationToken).ConfigureAwait(false);
        using var run = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var work = Task.CompletedTask;
        _clients.Start(run);
        try
        {
            await Topology.CancelOnCrashAsync(token => work = ApplyScheduleAsync(token), run.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (!run.IsCancellationRequested)
        {
            _log.Failure = e;
        }
        finally
        {
            // A crash or a cancellation abandons the work, which is still healing its fault.
            await run.CancelAsync().ConfigureAwait(false);
            await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _clients.StopAsync().ConfigureAwait(false);
            await _caller.WaitForAbandonedAsync().ConfigureAwait(false);
        }

        var result = await Task.Run(
            () => RunJudge.Judge(_schedule, _workload, _log, _options, Topology.HideSecrets, cancellationToken), cancellationToken)
            .ConfigureAwait(false);

        // A mistake in the test keeps its own exception, unless that would hide a violation.
        if (_log.Failure is not (null or InstanceCrashedException or TimeoutException) && result.Report.Verdict != ChaosVerdict.Violated)
        {
            ExceptionDispatchInfo.Throw(_log.Failure);
        }

        return result;
    }

    private static Task PauseAsync(TimeSpan duration, CancellationToken cancellationToken) =>
        Task.Delay(duration, TimeProvider.System, cancellationToken);

    private async Task<bool> ArrangeAsync(CancellationToken cancellationToken)
    {
        await (_options.Arrange?.Invoke(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        return true;
    }

    private async Task ApplyScheduleAsync(CancellationToken cancellationToken)
    {
        await WaitForProgressAsync("Even before the first fault", cancellationToken).ConfigureAwait(false);
        foreach (var fault in _schedule.Faults)
        {
            await PauseAsync(fault.Quiet, cancellationToken).ConfigureAwait(false);
            await ApplyAsync(fault, cancellationToken).ConfigureAwait(false);

            // A server that was cut off may still act as a second leader, and lose its writes only when it steps down.
            await Task.WhenAll(_pool.LeaderGroups.Select(group => _pool.WaitForLeaderAsync(group, cancellationToken)))
                .ConfigureAwait(false);
            await WaitForProgressAsync(string.Create(CultureInfo.InvariantCulture, $"After fault {fault.Number}"), cancellationToken)
                .ConfigureAwait(false);
        }

        await PauseAsync(_options.QuietDuration, cancellationToken).ConfigureAwait(false);
        await _clients.StopAsync().ConfigureAwait(false);
        _log.End = _workload.Elapsed;
        await _workload.FinishAsync(async (goal, attemptAsync) =>
        {
            var (since, deadline) = (_workload.Elapsed, Topology.GetDeadline(_options.RecoveryTimeout + _options.SettleTimeout));
            if (!await _clients.RetryAsync(attemptAsync, deadline, cancellationToken).ConfigureAwait(false))
            {
                throw new TimeoutException(
                    $"After all faults, {goal} has not succeeded for {ValueText.Seconds(_workload.Elapsed - since)}.");
            }
        }).ConfigureAwait(false);
    }

    private async Task ApplyAsync(ScheduledFault fault, CancellationToken cancellationToken)
    {
        var disruption = new Disruption(_pool, new Random(fault.Seed), () => _workload.Elapsed);
        var active = HoldAsync();
        await active.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var healing = disruption.HealAsync();
        await ((Task)healing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (disruption.Start is { } start)
        {
            var effects = healing.IsCompletedSuccessfully ? await healing.ConfigureAwait(false) : [];
            var description = Topology.HideSecrets(disruption.Description);
            _log.Faults.Add((new ChaosFault(fault.Number, description, start, _workload.Elapsed, TookEffect: false), effects));
        }

        // What went wrong first is the cause.
        await active.ConfigureAwait(false);
        await healing.ConfigureAwait(false);

        async Task HoldAsync()
        {
            await fault.Nemesis.ApplyAsync(disruption, cancellationToken).ConfigureAwait(false);
            await PauseAsync(fault.Duration, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <exception cref="TimeoutException">A kind of operation has not succeeded in time.</exception>
    private async Task WaitForProgressAsync(string when, CancellationToken cancellationToken)
    {
        var since = _workload.Elapsed;
        using var limit = Topology.GetDeadline(_options.RecoveryTimeout).CreateTokenSource(cancellationToken);
        try
        {
            await _workload.Progress.WaitAsync(since).WaitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException(
                $"{when}, for {ValueText.Seconds(_workload.Elapsed - since)} {_workload.Progress.DescribeMissing(since)}.");
        }
    }
}
