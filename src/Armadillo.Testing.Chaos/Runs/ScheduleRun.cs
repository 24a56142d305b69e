using System.Globalization;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using Armadillo.Testing.Chaos.Histories;
using Armadillo.Testing.Chaos.Nemeses;
using Armadillo.Testing.Chaos.Reports;
using Armadillo.Testing.Chaos.Workloads;
using Armadillo.Testing.Events;

namespace Armadillo.Testing.Chaos.Runs;

/// <summary>Applies the faults of a schedule, one after another, while clients run a workload.</summary>
internal sealed class ScheduleRun
{
    /// <summary>Timers have a limit, which a timeout would exceed while a debugger multiplies it.</summary>
    private static readonly TimeSpan _longestTimeout = TimeSpan.FromDays(40);

    /// <summary>Whoever cancels a run wants it to end soon.</summary>
    private static readonly TimeSpan _checkTimeoutAfterCancellation = TimeSpan.FromSeconds(2);

    private readonly ServerPool _pool;
    private readonly Schedule _schedule;
    private readonly ChaosOptions _options;
    private readonly OperationCaller _caller;
    private readonly Workload _definition;
    private readonly WorkloadContext _context;
    private readonly WorkloadRun _workload;
    private readonly ClientPool _clients;
    private readonly RunLog _log = new();

    public ScheduleRun(ServerPool pool, Schedule schedule, Workload workload, int clientCount, ChaosOptions options)
    {
        (_pool, _schedule, _definition, _options) = (pool, schedule, workload, options);
        _caller = new OperationCaller(Scale(options.OperationTimeout), options.HadNoEffect);
        var runId = $"chaos_{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        _context = new(runId, clientCount, _caller, options.EveryClientMustRecover, Scale(options.SettleTimeout), Topology.HideSecrets);
        _workload = workload.Begin(_context);

        // Not the numbers that the schedule was made of.
        var seeds = new Random(schedule.Seed ^ 0x2545F491);
        _log.Clients = [.. Enumerable.Range(0, clientCount).Select(number => new ChaosClient(number, seeds.Next(), runId))];
        _clients = new ClientPool(_workload, _log.Clients, options.OperationInterval);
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
        catch (Exception e)
        {
            _log.Failure = e;
        }

        // A crash or a cancellation abandons the work, which is still healing its fault.
        await run.CancelAsync().ConfigureAwait(false);
        await work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            await _clients.StopAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // A client that ends with an exception cancels the run, so this is the cause.
            _log.Failure = _log.Failure as InstanceCrashedException ?? e;
        }

        await _caller.WaitForAbandonedAsync().ConfigureAwait(false);
        _log.Failure ??= _caller.LateAssertion;
        var result = await Task.Run(() => Judge(cancellationToken), CancellationToken.None).ConfigureAwait(false);

        // A mistake in the test keeps its own exception, unless that would hide a violation.
        if (_log.Failure is not (null or InstanceCrashedException or TimeoutException) && result.Report.Verdict != ChaosVerdict.Violated)
        {
            ExceptionDispatchInfo.Throw(_log.Failure);
        }

        return result;
    }

    private static Task PauseAsync(TimeSpan duration, CancellationToken cancellationToken) =>
        Task.Delay(duration > TimeSpan.Zero ? duration : TimeSpan.Zero, TimeProvider.System, cancellationToken);

    private TimeSpan Scale(TimeSpan timeout)
    {
        var scaled = timeout * Topology.TimeoutMultiplier;
        return scaled < _longestTimeout ? scaled : _longestTimeout;
    }

    private RunResult Judge(CancellationToken cancellationToken)
    {
        var limits = _options.Limits;
        if (cancellationToken.IsCancellationRequested)
        {
            _log.Failure ??= new OperationCanceledException(cancellationToken);
            limits = limits with { Timeout = _checkTimeoutAfterCancellation };
            cancellationToken = CancellationToken.None;
        }

        List<CheckResult> checks = [_workload.Check(limits, cancellationToken)];
        foreach (var check in _definition.AddedChecks)
        {
            if (!checks.Exists(result => result.Verdict == Verdict.Violated))
            {
                checks.Add(check(_workload.UntypedHistory, limits, cancellationToken));
            }
        }

        return RunJudge.Judge(_schedule, _workload, checks, _log, _options, Topology.HideSecrets);
    }

    private async Task<bool> ArrangeAsync(CancellationToken cancellationToken)
    {
        await (_options.Arrange?.Invoke(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        return true;
    }

    private async Task ApplyScheduleAsync(CancellationToken cancellationToken)
    {
        var when = _schedule.Faults.Count > 0 ? "Even before the first fault" : "From the start";
        await WaitForProgressAsync(when, cancellationToken).ConfigureAwait(false);
        _log.HasWorked = true;
        when = "Without a fault";
        var applied = _schedule.Faults.Select(fault => fault.Number).ToHashSet();
        foreach (var fault in _schedule.Planned)
        {
            await PauseAsync(fault.Quiet, cancellationToken).ConfigureAwait(false);
            if (applied.Contains(fault.Number))
            {
                await ApplyAsync(fault, cancellationToken).ConfigureAwait(false);
                when = string.Create(CultureInfo.InvariantCulture, $"After fault {fault.Number}");

                // A server that was cut off may still act as a second leader, and lose its writes only when it steps down.
                await Task.WhenAll(_pool.LeaderGroups.Select(group => _pool.WaitForLeaderAsync(group, cancellationToken)))
                    .ConfigureAwait(false);
            }
            else
            {
                await PauseAsync(fault.Duration, cancellationToken).ConfigureAwait(false);
            }

            var earlierRecovery = _schedule.Recoveries.GetValueOrDefault(fault.Number);
            await PauseAsync(earlierRecovery - _workload.Elapsed, cancellationToken).ConfigureAwait(false);
            await WaitForProgressAsync(when, cancellationToken).ConfigureAwait(false);
            _log.Recoveries[fault.Number] = _workload.Elapsed;
        }

        await PauseAsync(_schedule.FinalQuiet, cancellationToken).ConfigureAwait(false);
        await WaitForProgressAsync(when, cancellationToken).ConfigureAwait(false);
        await _clients.StopAsync().ConfigureAwait(false);
        _log.End = _workload.Elapsed;
        var phase = new FinalPhase(_context, _log.Clients, Scale(_options.RecoveryTimeout), cancellationToken);
        await _workload.FinishAsync(phase).ConfigureAwait(false);
        _log.Coverage.AddRange(phase.Coverage);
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
            _log.Recoveries[fault.Number] = _workload.Elapsed;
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
                $"{when}, for {ValueText.Seconds(_workload.Elapsed - since)} {_workload.Progress.DescribeMissing(since)}. "
                + "The limit is RecoveryTimeout.");
        }
    }
}
