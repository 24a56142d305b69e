using System.ComponentModel;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Native;
using Armadillo.Testing.Readiness;

namespace Armadillo.Testing;

/// <summary>
/// One server process of a topology with its state, port, directory and log. Operations on one instance run one after
/// another. An exit that no operation caused is a crash.
/// </summary>
public sealed class Instance : IInstanceInfo
{
    private static readonly TimeSpan _defaultCoreTimeout = TimeSpan.FromSeconds(60);

    private readonly InstanceParts _parts;

    internal Instance(InstancePlan plan, InstanceHost host, InstanceServices services) => _parts = new InstanceParts(this, plan, host, services);

    /// <summary>Name, unique in the topology.</summary>
    public string Name => Plan.Spec.Name;

    /// <summary>Role.</summary>
    public string Role => Plan.Spec.Role;

    /// <summary>The plan of the instance. Only <see cref="RestartAsync(Func{InstancePlan, InstancePlan}, CancellationToken)"/> changes it.</summary>
    public InstancePlan Plan => _parts.Plan;

    /// <summary>
    /// Where it listens; <see langword="null"/> when it has no port. Stays the same over restarts. Link faults never affect connections to
    /// it: give <see cref="ClientEndpoint"/> to the code under test.
    /// </summary>
    public Uri? Endpoint => Plan.Endpoint;

    /// <summary>Where tests reach it; the same as <see cref="Endpoint"/> without link faults, null when it has no port.</summary>
    public Uri? ClientEndpoint => Plan.ClientEndpoint;

    /// <summary>Host and port where tests reach it, for example <c>127.0.0.1:24017</c>.</summary>
    /// <exception cref="InvalidOperationException">It has no port.</exception>
    public string Address => ReachableEndpoint.Authority;

    /// <summary>
    /// What it offers: <c>host</c>, <c>port</c>, <c>address</c>, <c>url</c>, and what its kit adds, for example <c>connectionString</c>, <c>user</c> and
    /// <c>password</c>. Other servers get the same values as <c>{NAME:connectionString}</c>.
    /// </summary>
    public IReadOnlyDictionary<string, string> Access => Plan.Access;

    /// <summary>
    /// Sends requests to it; relative addresses such as <c>/orders</c> are enough. The cookies and default headers that a test adds are
    /// removed after it.
    /// </summary>
    /// <exception cref="InvalidOperationException">It has no port.</exception>
    public HttpClient HttpClient => _parts.Clients.GetOwn(ReachableEndpoint);

    /// <summary>Where other instances reach it; the same as <see cref="Endpoint"/> without link faults.</summary>
    public Uri? PeerEndpoint => Plan.PeerEndpoint;

    /// <summary>All connections to it, for a fault such as <c>DropResponsesAsync</c>. Its methods select some of them.</summary>
    public ConnectionSelection Connections => new(this);

    /// <summary>The failure points of a .NET application, or of a server whose kit offers them.</summary>
    public FailurePointSet FailurePoints => _parts.FailurePoints.Set;

    /// <summary>Its directories.</summary>
    public InstanceDirectories Directories => Plan.Allocation.Directories;

    /// <summary>The log, across all restarts.</summary>
    public InstanceLog Log => _parts.Log;

    /// <summary>State.</summary>
    public InstanceState State => _parts.State;

    /// <summary>Health of the instance; <see cref="InstanceHealth.Unknown"/> without a health spec.</summary>
    public InstanceHealth Health => _parts.Health.Health;

    /// <summary>Pid of the running process; <see langword="null"/> when none runs, and for a container whose processes this machine does not see.</summary>
    public int? ProcessId => _parts.HasProcess && _parts.Run is { } run && run.Process.Identity.Pid is > 0 and var pid
        && !(State == InstanceState.Starting && run.Process.Exited.IsCompleted) ? pid : null;

    /// <summary>Pid and start time of the last process; <see langword="null"/> before the first launch.</summary>
    public ProcessIdentity? LastProcess => Plan.Spec.IsStartedByCallback ? null : _parts.Run?.Process.Identity;

    /// <summary>Exit of the last process; <see langword="null"/> while it runs and before the first launch.</summary>
    public ProcessExit? LastExit => _parts.LastExit;

    /// <summary>What the topology and its monitors work on.</summary>
    internal InstanceParts Parts => _parts;

    /// <summary>Whether a launch is in progress.</summary>
    internal bool IsLaunching => State == InstanceState.Starting && _parts.Run is not { Process.Exited.IsCompleted: false };

    /// <summary>Whether the process was suspended by a debugger, or by a signal that <see cref="SuspendAsync"/> did not send.</summary>
    internal bool IsSuspendedFromOutside => State is InstanceState.Starting or InstanceState.Running or InstanceState.Stopping
        && (LastProcess ?? Plan.Spec.External?.Process) is { } process
        && ProcessTable.IsSuspended(process.Pid, process.StartTicks)
        && !_parts.Host.Hangs.IsReading;

    /// <summary>
    /// Returns the condition that a matching line is written from now on, for <see cref="Topology.WaitAsync(Condition, Instance, TimeSpan, CancellationToken)"/>. Create it before
    /// you do what causes the line.
    /// </summary>
    /// <param name="pattern">A regular expression, matched against single lines of standard output and standard error.</param>
    public Condition NewLogLine(string pattern) => new LogLineCondition(new Regex(pattern, RegexOptions.CultureInvariant), Log.Mark());

    /// <summary>Returns the <see cref="StartedServer.Handle"/> of a server that a callback has started: its container or stub.</summary>
    /// <typeparam name="T">The type of the handle.</typeparam>
    /// <exception cref="InvalidOperationException">The server has no handle of this type.</exception>
    public T GetHandle<T>()
    {
        var handle = Plan.CallbackServer?.Current.Handle;
        if (handle is T typed)
        {
            return typed;
        }

        var actual = handle is null ? $"no {nameof(StartedServer.Handle)}" : $"a {handle.GetType().Name} as its handle";
        throw new InvalidOperationException($"{Name} has {actual}, so it has no {typeof(T).Name}.");
    }

    /// <summary>Says why the instance cannot answer, for the message of a request or wait that failed.</summary>
    /// <returns>A sentence with its name and state; <see langword="null"/> while its process runs.</returns>
    public string? DescribeUnavailability() => State switch
    {
        InstanceState.Created => $"{Name} has not been started.",
        InstanceState.Suspended => $"{Name} is suspended; it answers again after ResumeAsync.",
        InstanceState.Stopping => $"{Name} is being stopped.",
        InstanceState.Stopped => $"{Name} is stopped ({LastExit?.ToString() ?? "never launched"}).",
        InstanceState.Crashed => _parts.Run?.Crash is { } crash ? $"{crash.Summary}." : $"{Name} crashed.",
        _ => IsSuspendedFromOutside
            ? $"{Name} is suspended from outside, by a signal or a debugger, not by SuspendAsync. SIGCONT lets process {LastProcess?.Pid ?? Plan.Spec.External?.Process?.Pid} go on."
            : null,
    };

    /// <summary>Measures what the running server uses: memory, processors, threads, descriptors, disks, sockets.</summary>
    /// <returns><see langword="null"/> when it is not running, or is external.</returns>
    public Task<ProcessUsage?> MeasureAsync(CancellationToken cancellationToken = default) => MeasureAsync(withSockets: true, cancellationToken);

    /// <summary>Asks the program of another spec for this instance, as the plan of a start does.</summary>
    /// <param name="spec">The spec with the <see cref="InstanceSpec.Questions"/>.</param>
    /// <param name="cancellationToken">Ends the program.</param>
    /// <exception cref="ProcessLaunchException">The program cannot be started.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<IReadOnlyList<ProgramAnswer>> AskProgramAsync(InstanceSpec spec, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return _parts.Services.Answers.AskAsync(spec, Plan.Allocation, cancellationToken);
    }

    /// <summary>Starts the process with the same port and data and waits until it is ready.</summary>
    /// <exception cref="InstanceStateException">The process already runs.</exception>
    /// <exception cref="TimeoutException">It did not become ready in time.</exception>
    /// <exception cref="InstanceCrashedException">An instance of the topology crashed.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) => _parts.Start.RunAsync(onLaunched: null, crashEndsWaits: true, cancellationToken);

    /// <summary>Stops the process gracefully if it runs, then starts it with the same port and data and waits until it is ready.</summary>
    /// <exception cref="TestSkippedException">It is external.</exception>
    /// <exception cref="TimeoutException">It did not become ready in time.</exception>
    /// <exception cref="InstanceCrashedException">An instance of the topology crashed.</exception>
    public Task RestartAsync(CancellationToken cancellationToken = default) => _parts.Faults.RestartAsync(cancellationToken);

    /// <summary>
    /// Stops the process gracefully if it runs, then starts it with another program, other arguments or another environment. Port and data stay.
    /// When a test has changed a server and not changed it back, the next test gets a fresh topology. When the start fails, the old plan applies
    /// again. A program that runs to completion runs once in place of a server and does not replace its plan.
    /// </summary>
    /// <param name="change">Gets the plan and returns the new one, which must keep the name, ports and directories.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <inheritdoc cref="RestartAsync(CancellationToken)"/>
    public Task RestartAsync(Func<InstancePlan, InstancePlan> change, CancellationToken cancellationToken = default) =>
        _parts.Faults.RestartAsync(change, cancellationToken);

    /// <summary>
    /// Stops the process gracefully. After the grace period it is killed with all its descendants. Does
    /// nothing when no process runs. A suspended process is resumed first.
    /// </summary>
    public Task<InstanceStopResult> StopAsync(CancellationToken cancellationToken = default) => _parts.Faults.StopAsync(cancellationToken);

    /// <summary>Kills the process and all its descendants with SIGKILL and waits until they have exited. This is not a crash.</summary>
    /// <exception cref="InstanceStateException">No process runs.</exception>
    public Task KillAsync(CancellationToken cancellationToken = default) => _parts.Faults.KillAsync(cancellationToken);

    /// <summary>
    /// Suspends the process and all its descendants with SIGSTOP. On Linux it waits until the process table shows them stopped. Does
    /// nothing when it is already suspended.
    /// </summary>
    /// <exception cref="InstanceStateException">It is not running.</exception>
    public Task SuspendAsync(CancellationToken cancellationToken = default) => _parts.Faults.SuspendAsync(cancellationToken);

    /// <summary>Resumes a suspended process. Does nothing when it is already running.</summary>
    /// <exception cref="InstanceStateException">It is neither suspended nor running.</exception>
    public Task ResumeAsync(CancellationToken cancellationToken = default) => _parts.Faults.ResumeAsync(cancellationToken);

    /// <summary>Sends a signal. An exit caused by it counts as a crash.</summary>
    /// <exception cref="InstanceStateException">No process runs.</exception>
    public Task SignalAsync(ProcessSignal signal, CancellationToken cancellationToken = default) =>
        _parts.Faults.SignalAsync(signal, cancellationToken);

    /// <summary>
    /// Writes a core file of the running process into its directory, for example of one that hangs. The process is paused meanwhile and then
    /// keeps running. Needs gdb.
    /// </summary>
    /// <param name="timeout">Default: 60 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <returns>Path of the file; its directory is kept.</returns>
    /// <exception cref="InstanceStateException">No process runs.</exception>
    /// <exception cref="InvalidOperationException">gdb is missing or could not write it; the message says why.</exception>
    /// <exception cref="TimeoutException">It was not complete in time.</exception>
    public Task<string> WriteCoreDumpAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        _parts.ThrowIfNotLaunched("writing a core");
        var run = _parts.GetLiveRunOrThrow("writing a core");
        return _parts.Host.Hangs.WriteCoreDumpAsync(this, run.Process.Identity.Pid, timeout ?? _defaultCoreTimeout, cancellationToken);
    }

    /// <inheritdoc/>
    public override string ToString() => $"{Name} ({Role}, {State})";

    int IInstanceInfo.GetPort(string name) => Plan.Allocation.GetPort(name);

    int? IInstanceInfo.ContainerPort => Plan.Container?.Ports is [var port, ..] ? port.ContainerPort : Endpoint?.Port;

    ValueTask<bool> IInstanceInfo.HasAcceptedAsync(Socket connection, CancellationToken cancellationToken) =>
        _parts.Run?.Process.HasAcceptedAsync(connection, cancellationToken) ?? ValueTask.FromResult(true);

    Task<CommandResult>? IInstanceInfo.RunInContainerAsync(IReadOnlyList<string> command, string? sharedDirectory, CancellationToken cancellationToken) =>
        _parts.Run?.Process.RunInContainerAsync(command, sharedDirectory, cancellationToken);

    internal Task<ProcessUsage?> MeasureAsync(bool withSockets, CancellationToken cancellationToken) =>
        State == InstanceState.Running && _parts.Run is { } run ? run.Process.MeasureAsync(withSockets, cancellationToken) : Task.FromResult<ProcessUsage?>(null);

    private Uri ReachableEndpoint => ClientEndpoint ?? throw new InvalidOperationException(
        $"{Name} has no port. Name one in its spec, or for a service of a compose file under 'ports'.");
}
