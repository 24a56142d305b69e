using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Disks;
using Armadillo.Testing.Events;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Logs;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Readiness;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Time;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Instances;

/// <summary>What an instance needs from the topology that it belongs to.</summary>
/// <param name="Topology">Name of the topology.</param>
/// <param name="Events">What happens to the instances.</param>
/// <param name="Deadlines">Until when a step may take.</param>
/// <param name="Use">Whether tests may disturb an instance.</param>
/// <param name="StoppingToken">Cancelled when the topology begins to stop.</param>
internal sealed record InstanceHost(string Topology, EventLog Events, Deadlines Deadlines, TestUse Use, CancellationToken StoppingToken)
{
    public required SecretMask Secrets { get; init; }

    public required IWaits Waits { get; init; }

    public required ICrashHandler Crashes { get; init; }

    public required IHangDiagnosis Hangs { get; init; }

    public required SanitizerFindings Sanitizers { get; init; }

    public required TopologyDisks Disks { get; init; }

    public required RequestFailurePoints RequestPoints { get; init; }

    /// <summary>Returns what starts an instance in a container.</summary>
    public required Func<IProcessLauncher> GetContainerLauncher { get; init; }

    /// <summary>Tells the links that an instance, by name, has lost its process or is about to get one.</summary>
    public required Action<string, bool> SetInstanceDown { get; init; }

    /// <summary>Gives an instance a link for failure points, if its kit allows that.</summary>
    public required Action<Instance> OpenClientLink { get; init; }

    /// <summary>Skips the test if clients of an instance cannot use its links.</summary>
    public required Action<Instance, RequestWatch> SkipIfClientsAreUnseen { get; init; }

    /// <summary>Set by the topology, which is created after its parts.</summary>
    public IRecordingHost Recordings { get; set; } = null!;

    /// <summary>Shows a line once in the test run; null without an adapter.</summary>
    public Action<string>? WarnOnce { get; set; }

    /// <summary>Whether an earlier run has started the instances, so that their logs have begun.</summary>
    public bool IsContinued { get; init; }

    public TimeProvider Time => Deadlines.Time;
}

/// <summary>Records the requests to instances.</summary>
internal interface IRecordingHost
{
    /// <param name="servers">The instances; null for all.</param>
    /// <param name="database">One database on them; null for all.</param>
    /// <param name="action">What sends the requests.</param>
    /// <param name="options">The options; null for the defaults.</param>
    Task<RequestRecording> RecordAsync(IReadOnlyList<Instance>? servers, string? database, Func<Task> action, RecordingOptions? options);
}

/// <summary>Waits for conditions.</summary>
internal interface IWaits
{
    /// <summary>Begins to watch what a condition depends on.</summary>
    ConditionWait Create(Condition condition, Instance? target);

    /// <summary>The exception for a wait of an instance that ended without success, which probably hangs.</summary>
    Task<WaitTimeoutException> ExplainTimeoutAsync(Instance instance, string purpose, string setting, ConditionOutcome outcome);
}

/// <summary>Decides what the exit of a process means for the topology.</summary>
internal interface ICrashHandler
{
    /// <summary>Runs an operation. When any instance crashes, it is cancelled and throws the crash when it has ended.</summary>
    Task CancelOnCrashAsync(Func<CancellationToken, Task> operation, CancellationToken cancellationToken);

    /// <summary>Returns the callback for an exit that a test expects; null for any other exit.</summary>
    Func<ProcessExit, TimeSpan, Task<CrashReport>>? TakeExpectedExitHandler(Instance instance);

    /// <summary>Creates the report about an unexpected exit.</summary>
    Task<CrashReport> AnalyzeAsync(Instance instance, ProcessExit exit, TimeSpan uptime);

    /// <summary>Makes the report about an unexpected exit visible to tests.</summary>
    /// <param name="report">The report.</param>
    /// <param name="exited">The event of the exit. A test that has accepted crashes since then has accepted this one.</param>
    /// <param name="cancelsWaits">Whether the crash cancels all pending waits; not if the instance will be restarted.</param>
    void Publish(CrashReport report, LifecycleEvent exited, bool cancelsWaits);

    /// <summary>Cancels all pending waits.</summary>
    void CancelWaits(CrashReport report);
}

/// <summary>Finds out what running processes do.</summary>
internal interface IHangDiagnosis
{
    /// <summary>Whether a debugger of this library suspends the instances just now.</summary>
    bool IsReading { get; }

    /// <summary>Reads the stacks of all running instances because one of them hangs.</summary>
    /// <returns>Those of the instance; <see langword="null"/> when they are not wanted.</returns>
    Task<InstanceStacks?> ReadStacksAsync(Instance instance);

    /// <summary>Writes the core file of a running instance, and keeps the directory that it is in.</summary>
    /// <returns>Its path.</returns>
    Task<string> WriteCoreDumpAsync(Instance instance, int pid, TimeSpan timeout, CancellationToken cancellationToken);
}

/// <summary>What all instances of a service container share.</summary>
internal sealed record InstanceServices(
    IProcessLauncher Launcher, ProgramAnswers Answers, LogFollower Logs, IOptions<ArmadilloOptions> ConfiguredOptions)
{
    public ArmadilloOptions Options => ConfiguredOptions.Value;

    /// <summary>Whether a person debugs the servers, which may take any time.</summary>
    public bool IsDebugging => Options.PauseForDebugger != DebuggerPause.Never;

    /// <summary>Whether gdb is attached to each server, to print the stacks at a crash.</summary>
    public bool AttachesDebugger => Options.Crashes.AttachDebugger && !IsDebugging;
}
