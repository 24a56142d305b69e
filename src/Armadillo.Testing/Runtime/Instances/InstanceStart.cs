using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Readiness;
using Armadillo.Testing.Stacks;

namespace Armadillo.Testing.Instances;

/// <summary>Launches an instance and waits until it is ready, as often as its spec allows.</summary>
internal sealed class InstanceStart(InstanceParts parts)
{
    private long? _firstLaunchTimestamp;

    /// <summary>Whether a restart does not count yet. See <see cref="RestartPolicy.SettlingTime"/>.</summary>
    public bool IsSettling => _firstLaunchTimestamp is { } timestamp
        && parts.Host.Time.GetElapsedTime(timestamp) < parts.Host.Deadlines.Scale(parts.Plan.Spec.Restart.SettlingTime);

    /// <param name="onLaunched">Called after the first launch.</param>
    /// <param name="crashEndsWaits">Whether the topology fails when this does.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    public async Task RunAsync(Action? onLaunched, bool crashEndsWaits, CancellationToken cancellationToken)
    {
        using var operation = await parts.BeginOperationAsync(cancellationToken).ConfigureAwait(false);
        if (parts.State == InstanceState.Crashed && parts.Run is { } crashed)
        {
            // The report of the crash is still being read from this run and its logs.
            await crashed.ExitHandled.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        await parts.Host.Crashes.CancelOnCrashAsync(
            token => RunWithRetriesAsync(onLaunched, crashEndsWaits, token), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Launches once and waits for readiness. Only a crash of the last attempt cancels other waits.</summary>
    public async Task RunOnceAsync(Action? onLaunched, bool crashEndsWaits, CancellationToken cancellationToken)
    {
        using var activity = Telemetry.TraceInstanceStart(parts.Host.Topology, parts.Instance);
        var startTimestamp = parts.Host.Time.GetTimestamp();
        parts.TransitionTo(InstanceState.Starting);
        parts.Log.MarkLaunch();

        // The wait begins before the launch, so that log conditions see the first byte.
        using var wait = parts.Host.Waits.Create(parts.Plan.Spec.Readiness, parts.Instance);
        using var startCancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var run = await LaunchOrAttachAsync(crashEndsWaits, startCancellation, cancellationToken).ConfigureAwait(false);
        onLaunched?.Invoke();
        try
        {
            await WaitUntilReadyAsync(run, wait, startTimestamp, startCancellation.Token, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && run is not null)
        {
            await run.ExitHandled.Task.ConfigureAwait(false);
            if (parts.HasCompleted)
            {
                // It had nothing to wait for.
                return;
            }

            throw run.Crash is { } crash ? new InstanceCrashedException(crash) : new InstanceStateException($"{parts.Name} was stopped while it was starting.");
        }
        finally
        {
            run?.HasStartEnded = true;
        }

        if (!parts.Plan.Spec.RunsToCompletion)
        {
            ListenerCheck.ThrowIfExposed(parts.Plan, run?.Process.Identity.Pid ?? 0);
            if (run is not null && parts.Plan.Container is not null && !ReferenceEquals(parts.Plan.Spec.Readiness, Condition.Launched))
            {
                run.Ready = (parts.Log.Mark(), parts.Host.Time.GetUtcNow());
            }

            BecomeRunning();
            if (parts.State == InstanceState.Crashed && run is not null)
            {
                // It crashed right after it had become ready.
                await run.ExitHandled.Task.ConfigureAwait(false);
                throw new InstanceCrashedException(run.Crash!);
            }
        }

        Telemetry.RecordInstanceStart(parts.Host.Topology, parts.Instance, parts.Host.Time.GetElapsedTime(startTimestamp));
    }

    /// <summary>Cleans up after a failed attempt and records the next one.</summary>
    public async Task PrepareRetryAsync(string operation, int number, RestartPolicy policy, Exception problem, TimeSpan pause)
    {
        if (parts.Run is { } run && parts.HasProcess)
        {
            await parts.Stop.KillAsync(run, parts.Host.StoppingToken).ConfigureAwait(false);
        }

        Telemetry.RecordInstanceRestart(parts.Host.Topology, parts.Instance);
        var reason = problem.GetFirstLine();
        parts.Host.Events.Append(new InstanceRetried(operation, number, policy.Limit, pause, reason) { Instance = parts.Name });
    }

    private async Task RunWithRetriesAsync(Action? onLaunched, bool crashEndsWaits, CancellationToken cancellationToken)
    {
        if (parts.Host.StoppingToken.IsCancellationRequested)
        {
            throw new InstanceStateException($"{parts.Name} cannot be started, because its topology is stopped.");
        }

        var spec = parts.Plan.Spec;
        if (spec.Restart is { SettlingTime.Ticks: > 0 } restart && (_firstLaunchTimestamp is null || IsSettling))
        {
            await RestartPipelines.Build(restart, parts.Host.Time, (number, problem, pause) => PrepareRetryAsync("start", number, restart, problem, pause), parts.Exit.TakeRestart)
                .ExecuteAsync(async token => await RunOnceAsync(onLaunched, crashEndsWaits: false, token).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
            return;
        }

        var policy = spec.StartRetries;
        if (policy.Limit == 0 || spec.External is not null)
        {
            await RunOnceAsync(onLaunched, crashEndsWaits, cancellationToken).ConfigureAwait(false);
            return;
        }

        var attempt = 0;
        await RestartPipelines.Build(policy, parts.Host.Time, (number, problem, pause) => PrepareRetryAsync("start", number, policy, problem, pause)).ExecuteAsync(
            async token => await RunOnceAsync(onLaunched, ++attempt > policy.Limit && crashEndsWaits, token).ConfigureAwait(false), cancellationToken).ConfigureAwait(false);
    }

    private async Task WaitUntilReadyAsync(InstanceRun? run, ConditionWait wait, long startTimestamp, CancellationToken exitToken, CancellationToken cancellationToken)
    {
        var deadline = parts.Host.Deadlines.Within(parts.Plan.Spec.StartTimeout);
        var outcome = await wait.RunAsync(deadline, exitToken).ConfigureAwait(false);
        if (!outcome.LastObservation.IsMet)
        {
            parts.Alert(AlertKind.StartTimeout, $"{parts.Name} was not ready in time: {outcome.LastObservation.Summary}");
            throw await parts.Host.Waits.ExplainTimeoutAsync(parts.Instance, "start", "StartTimeout", outcome).ConfigureAwait(false);
        }

        parts.Host.Events.Append(new ConditionMet(outcome.LastObservation.Condition, outcome.LastObservation.Summary, outcome.Duration) { Instance = parts.Name });
        if (parts.Plan.Spec.RunsToCompletion && run is not null)
        {
            await WaitForCompletionAsync(run, deadline, startTimestamp, cancellationToken).ConfigureAwait(false);
        }
        else if (run is { Process.IsRunning: false })
        {
            // What answered is not this process, for example a server that it has left in the background. Its exit cancels the start.
            await Task.Delay(Timeout.InfiniteTimeSpan, parts.Host.Time, exitToken).ConfigureAwait(false);
        }
    }

    /// <summary>A program that runs to completion is ready when it has exited with code 0.</summary>
    private async Task WaitForCompletionAsync(InstanceRun run, Deadline deadline, long startTimestamp, CancellationToken cancellationToken)
    {
        try
        {
            var clock = Deadline.GetClock(parts.Host.Time);
            await run.ExitHandled.Task.WaitAsync(deadline.Clamp(Deadline.LongestTimer), clock, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            var observation = new Observation("the program ends with exit code 0", false, "it still runs");
            var outcome = new ConditionOutcome(observation, TimeSpan.Zero, parts.Host.Time.GetElapsedTime(startTimestamp));
            throw await parts.Host.Waits.ExplainTimeoutAsync(parts.Instance, "start", "StartTimeout", outcome).ConfigureAwait(false);
        }

        if (run.Crash is { } crash)
        {
            throw new InstanceCrashedException(crash);
        }
    }

    private async Task<InstanceRun?> LaunchOrAttachAsync(bool crashEndsWaits, CancellationTokenSource startCancellation, CancellationToken cancellationToken)
    {
        if (parts.Plan.Spec.External is { } external)
        {
            parts.Exit.WatchExternal(external);
            return null;
        }

        try
        {
            parts.Host.SetInstanceDown(parts.Name, false);
            return await LaunchAsync(crashEndsWaits, startCancellation, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            parts.TransitionTo(InstanceState.Stopped, "not launched");
            throw;
        }
    }

    private async Task<InstanceRun> LaunchAsync(bool crashEndsWaits, CancellationTokenSource startCancellation, CancellationToken cancellationToken)
    {
        var (plan, log, time, services) = (parts.Plan, parts.Log, parts.Host.Time, parts.Services);
        var isContinued = parts.Host.IsContinued && parts.Run is null;
        var output = new LogTail(plan.StandardOutputPath, LogSource.Output, log, time) { StartAtEnd = !isContinued };
        var error = new LogTail(plan.StandardErrorPath, LogSource.Error, log, time) { StartAtEnd = !isContinued };
        var logSubscriptions = new List<IDisposable> { services.Logs.Follow(output), services.Logs.Follow(error) };
        if (plan.Spec.LogFiles.Count > 0)
        {
            log.Relay = new LogFileRelay([.. plan.LogFilePatterns], plan.StandardErrorPath, time);
            logSubscriptions.Insert(0, log.Relay);
        }

        var directories = plan.Allocation.Directories;
        var isProcess = plan is { Container: null, CallbackServer: null };
        var hasDebugger = services.AttachesDebugger && isProcess;
        var isHeld = hasDebugger || (services.Options.PauseForDebugger == DebuggerPause.BeforeStart && isProcess);
        var failurePoints = parts.FailurePoints.Listen();
        IServerProcess process;
        try
        {
            var launch = new ProcessLaunch
            {
                Name = parts.Name,
                FileName = plan.Program,
                Arguments = plan.Arguments,
                Environment = parts.FailurePoints.Activate(parts.Sanitizers.Environment, failurePoints),
                WorkingDirectory = plan.WorkingDirectory,
                StandardOutputPath = plan.StandardOutputPath,
                StandardErrorPath = plan.StandardErrorPath,
                SharesErrorFile = plan.Spec.LogFiles.Count > 0,
                Limits = plan.Spec.Limits,
                DropAdministratorRights = plan.Spec.DropAdministratorRights,
                Container = plan.Container,
            };
            launch = isHeld ? DebuggerWait.Hold(launch, directories.Root) : launch;
            process = await CreateProcessAsync(launch, cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            logSubscriptions.ForEach(subscription => subscription.Dispose());
            output.Dispose();
            error.Dispose();
            failurePoints?.Dispose();
            throw;
        }

        _firstLaunchTimestamp ??= time.GetTimestamp();
        var run = new InstanceRun(process, time.GetTimestamp(), output, error, logSubscriptions);
        if (hasDebugger)
        {
            var runner = new ToolRunner(services.Launcher, time, directories.Log);
            run.Debugger = new AttachedDebugger(runner, process.Identity.Pid, DebuggerWait.GetHoldFilePath(directories.Root));
        }

        parts.Run = run;
        parts.Host.Events.Append(new InstanceLaunched(process.Identity.Pid) { Instance = parts.Name });
        if (plan.Container is not null && (services.AttachesDebugger || services.Options.PauseForDebugger == DebuggerPause.BeforeStart))
        {
            parts.Note("runs in a container: no debugger is attached, and it does not wait for one");
        }

        _ = parts.Exit.WatchAsync(run, crashEndsWaits, startCancellation);
        _ = failurePoints?.ServeAsync(parts.FailurePoints.Set, process.Exited);
        if (isProcess && plan.Spec.Role == DotnetApplicationSpec.Role)
        {
            _ = ApplicationBreaks.WatchAsync(process.Identity.Pid, process.Exited, parts.Note);
        }

        if (isHeld && !hasDebugger)
        {
            DebuggerWait.WriteAttachInstructions(parts.Host.Topology, plan, process.Identity.Pid, parts.Host.Secrets);
        }

        return run;
    }

    private Task<IServerProcess> CreateProcessAsync(ProcessLaunch launch, CancellationToken cancellationToken)
    {
        var plan = parts.Plan;
        if (plan.CallbackServer is { } server)
        {
            var deadline = parts.Host.Deadlines.Within(plan.Spec.StartTimeout);
            return server.LaunchAsync(plan.StandardOutputPath, plan.Upstream!, deadline, parts.Host.StoppingToken, cancellationToken);
        }

        var launcher = plan.Container is null ? parts.Services.Launcher : parts.Host.GetContainerLauncher();
        return launcher.LaunchAsync(parts.Host.Disks.Wrap(launch), cancellationToken);
    }

    private void BecomeRunning()
    {
        try
        {
            parts.TransitionTo(InstanceState.Running);
        }
        catch (InstanceStateException) when (parts.State is InstanceState.Crashed or InstanceState.Stopped or InstanceState.Stopping)
        {
            // It exited right after its last successful check; the exit says more than an exception here would.
        }
    }
}
