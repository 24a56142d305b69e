using System.ComponentModel;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Readiness;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.Recordings.Results;

namespace Armadillo.Testing;

/// <summary>
/// One server of a topology, with its state, ports, directories and log. Operations on an instance run sequentially. An exit that no
/// operation caused is a crash.
/// </summary>
public sealed class Instance : IInstanceInfo
{
    private static readonly TimeSpan _defaultCoreTimeout = TimeSpan.FromSeconds(60);

    private readonly InstanceParts _parts;

    internal Instance(InstancePlan plan, InstanceHost host, InstanceServices services) => _parts = new InstanceParts(this, plan, host, services);

    /// <summary>The name, unique in the topology.</summary>
    public string Name => Plan.Spec.Name;

    /// <summary>The role that the instance shares with others of its kind.</summary>
    public string Role => Plan.Spec.Role;

    /// <summary>The plan of the instance. Only <see cref="RestartAsync(Func{InstancePlan, InstancePlan}, CancellationToken)"/> changes it.</summary>
    public InstancePlan Plan => _parts.Plan;

    /// <summary>
    /// The address on which the instance listens, or <see langword="null"/> if it has no port. The address survives restarts. Link faults
    /// never affect direct connections, so give <see cref="ClientEndpoint"/> to the code under test.
    /// </summary>
    public Uri? Endpoint => Plan.Endpoint;

    /// <summary>
    /// The address at which tests reach the instance; the same as <see cref="Endpoint"/> without link faults, null when it has no port.
    /// </summary>
    public Uri? ClientEndpoint => Plan.ClientEndpoint;

    /// <summary>The host and port where tests reach the instance, for example <c>127.0.0.1:24017</c>.</summary>
    /// <exception cref="InvalidOperationException">The instance has no port.</exception>
    public string Address => ReachableEndpoint.Authority;

    /// <summary>
    /// The connection values: <c>host</c>, <c>port</c>, <c>address</c>, <c>url</c>, and those that the kit adds, such as
    /// <c>connectionString</c>, <c>user</c> and <c>password</c>. Other servers get the same values through placeholders such as
    /// <c>{NAME:connectionString}</c>.
    /// </summary>
    public IReadOnlyDictionary<string, string> Access => Plan.Access;

    /// <summary>
    /// A client for requests to the instance, which accepts relative addresses such as <c>/orders</c>. The cookies and default headers that
    /// a test adds are removed after the test.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The client uses HTTP/1.1, which an HTTP/2-only application rejects with status 400. Set its <c>DefaultRequestVersion</c> to 2.0 and
    /// its <c>DefaultVersionPolicy</c> to <c>RequestVersionExact</c>.
    /// </para>
    /// <para>Cookies and headers from <c>OnStartedAsync</c> stay. The client never uses a proxy for loopback addresses.</para>
    /// </remarks>
    /// <exception cref="InvalidOperationException">The instance has no port.</exception>
    public HttpClient HttpClient => _parts.Clients.GetOwn(ReachableEndpoint, isApplication: Role == DotnetApplicationSpec.Role);

    /// <summary>The address at which other instances reach the instance; the same as <see cref="Endpoint"/> without link faults.</summary>
    public Uri? PeerEndpoint => Plan.PeerEndpoint;

    /// <summary>
    /// A selection of all connections to the instance, for a fault such as <c>DropResponsesAsync</c>. Its methods narrow the selection.
    /// </summary>
    public ConnectionSelection Connections => new(this);

    /// <summary>The failure points at the requests to the instance, and the named ones of a .NET application or a server.</summary>
    public FailurePointSet FailurePoints => _parts.FailurePoints.Set;

    /// <summary>The instance's directories.</summary>
    public InstanceDirectories Directories => Plan.Allocation.Directories;

    /// <summary>The log, across all restarts.</summary>
    public InstanceLog Log => _parts.Log;

    /// <summary>The current state of the instance.</summary>
    public InstanceState State => _parts.State;

    /// <summary>The health of the instance; <see cref="InstanceHealth.Unknown"/> without a health spec.</summary>
    public InstanceHealth Health => _parts.Health.Health;

    /// <summary>
    /// The process ID of the running process, or <see langword="null"/> when none runs, and for a container whose processes this machine
    /// does not see.
    /// </summary>
    public int? ProcessId => _parts.HasProcess && _parts.Run is { } run && run.Process.Identity.Pid is > 0 and var pid
        && !(State == InstanceState.Starting && run.Process.Exited.IsCompleted) ? pid : null;

    /// <summary>The process ID and start time of the last process, or <see langword="null"/> before the first launch.</summary>
    public ProcessIdentity? LastProcess => Plan.Spec.IsStartedByCallback ? null : _parts.Run?.Process.Identity;

    /// <summary>The exit of the last process, or <see langword="null"/> while it runs and before the first launch.</summary>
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
    /// Returns a condition that is met when the instance logs a matching line after this call, for
    /// <see cref="Topology.WaitAsync(Condition, Instance, TimeSpan, CancellationToken)"/>. Create the condition before the action that
    /// causes the line.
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

    /// <summary>Explains why the instance cannot respond, for the message of a failed request or wait.</summary>
    /// <returns>A sentence with the instance's name and state, or <see langword="null"/> while its process is running.</returns>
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

    /// <summary>Measures the running server's usage of memory, CPU, threads, file descriptors, disks, sockets and the network.</summary>
    /// <returns>The usage, or <see langword="null"/> if the instance is external or not running.</returns>
    /// <remarks>
    /// <c>Subtract</c> gives the difference between two measurements. For a process, <c>BytesSent</c> and <c>BytesReceived</c> are lower
    /// bounds.
    /// </remarks>
    public Task<ProcessUsage?> MeasureAsync(CancellationToken cancellationToken = default) => MeasureAsync(withSockets: true, cancellationToken);

    /// <summary>Runs the <see cref="InstanceSpec.Questions"/> of another spec for this instance, as a start does.</summary>
    /// <param name="spec">The spec with the <see cref="InstanceSpec.Questions"/>.</param>
    /// <param name="cancellationToken">A token that ends the command.</param>
    /// <exception cref="ProcessLaunchException">The executable cannot be started.</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<IReadOnlyList<ProgramAnswer>> AskProgramAsync(InstanceSpec spec, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return _parts.Services.Answers.AskAsync(spec, Plan.Allocation, cancellationToken);
    }

    /// <summary>Starts the process with the same port and data and waits until it is ready.</summary>
    /// <exception cref="InstanceStateException">The process is already running.</exception>
    /// <exception cref="TimeoutException">The instance did not become ready in time.</exception>
    /// <exception cref="InstanceCrashedException">An instance of the topology crashed.</exception>
    public Task StartAsync(CancellationToken cancellationToken = default) => _parts.Start.RunAsync(onLaunched: null, crashEndsWaits: true, cancellationToken);

    /// <summary>Stops the process gracefully if it runs, then starts it with the same port and data and waits until it is ready.</summary>
    /// <exception cref="TestSkippedException">The instance is external.</exception>
    /// <exception cref="TimeoutException">The instance did not become ready in time.</exception>
    /// <exception cref="InstanceCrashedException">An instance of the topology crashed.</exception>
    public Task RestartAsync(CancellationToken cancellationToken = default) => _parts.Faults.RestartAsync(cancellationToken);

    /// <summary>
    /// Stops the process gracefully if it is running, then starts it with a different executable, arguments or environment. The port and
    /// data are kept. If a test does not undo the change, the next test gets a fresh topology. If the start fails, the old plan applies
    /// again. An executable that runs to completion runs once in place of the server, and does not replace its plan.
    /// </summary>
    /// <param name="change">Gets the plan and returns the new one, which must keep the name, ports and directories.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <inheritdoc cref="RestartAsync(CancellationToken)"/>
    public Task RestartAsync(Func<InstancePlan, InstancePlan> change, CancellationToken cancellationToken = default) =>
        _parts.Faults.RestartAsync(change, cancellationToken);

    /// <summary>
    /// Stops the process gracefully, and kills it with all its descendants after the grace period. A suspended process is resumed first.
    /// Does nothing if no process is running.
    /// </summary>
    public Task<InstanceStopResult> StopAsync(CancellationToken cancellationToken = default) => _parts.Faults.StopAsync(cancellationToken);

    /// <summary>
    /// Kills the process and all its descendants with SIGKILL and waits until they have exited. The exit does not count as a crash.
    /// </summary>
    /// <exception cref="InstanceStateException">No process is running.</exception>
    public Task KillAsync(CancellationToken cancellationToken = default) => _parts.Faults.KillAsync(cancellationToken);

    /// <summary>
    /// Suspends the process and all its descendants with SIGSTOP. On Linux it waits until the process table shows them stopped. Does
    /// nothing when it is already suspended.
    /// </summary>
    /// <exception cref="InstanceStateException">The instance is not running.</exception>
    public Task SuspendAsync(CancellationToken cancellationToken = default) => _parts.Faults.SuspendAsync(cancellationToken);

    /// <summary>Resumes a suspended process. Does nothing when it is already running.</summary>
    /// <exception cref="InstanceStateException">The instance is neither suspended nor running.</exception>
    public Task ResumeAsync(CancellationToken cancellationToken = default) => _parts.Faults.ResumeAsync(cancellationToken);

    /// <summary>Sends a signal to the process. An exit that the signal causes counts as a crash.</summary>
    /// <remarks>
    /// On Windows, SIGTERM and SIGINT send Ctrl+C, SIGKILL terminates the process, and SIGSTOP and SIGCONT suspend and resume it with its
    /// descendants. Other signals throw.
    /// </remarks>
    /// <exception cref="InstanceStateException">No process is running.</exception>
    public Task SignalAsync(ProcessSignal signal, CancellationToken cancellationToken = default) =>
        _parts.Faults.SignalAsync(signal, cancellationToken);

    /// <summary>
    /// Writes a core file of the running process to the instance's directory, for example to investigate a hang. The process is paused
    /// meanwhile and then continues. Requires gdb.
    /// </summary>
    /// <param name="timeout">The timeout. Default: 60 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <returns>The path of the file; its directory is kept.</returns>
    /// <exception cref="InstanceStateException">No process is running.</exception>
    /// <exception cref="InvalidOperationException">gdb is missing or could not write the file. The message gives the reason.</exception>
    /// <exception cref="TimeoutException">The file was not complete in time.</exception>
    public Task<string> WriteCoreDumpAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        _parts.ThrowIfNotLaunched("writing a core");
        var run = _parts.GetLiveRunOrThrow("writing a core");
        return _parts.Host.Hangs.WriteCoreDumpAsync(this, run.Process.Identity.Pid, timeout ?? _defaultCoreTimeout, cancellationToken);
    }

    /// <summary>Runs an action, and returns the statements that have arrived at the instance meanwhile.</summary>
    /// <remarks>
    /// The queries with which a driver connects are left out, and so are the library's own. So is the background work of an application in
    /// the test process, if its driver traces commands.
    /// </remarks>
    /// <param name="action">The code under test. An exception of it is passed on.</param>
    /// <param name="options">The options. Default: the defaults of <see cref="RecordingOptions"/>.</param>
    /// <exception cref="InvalidOperationException">The connections are not observed, or other tests use them in parallel.</exception>
    public Task<RequestRecording> RecordRequestsAsync(Func<Task> action, RecordingOptions? options = null) =>
        Parts.Host.Recordings.RecordAsync([this], database: null, action, options);

    /// <summary>Records an action as <see cref="RecordRequestsAsync"/> does, and also returns its result.</summary>
    /// <inheritdoc cref="RecordRequestsAsync" path="/param|/exception"/>
    public Task<RecordedResult<T>> RecordWithResultAsync<T>(Func<Task<T>> action, RecordingOptions? options = null) =>
        RecordedResult.KeepAsync(action, run => RecordRequestsAsync(run, options));

    /// <inheritdoc/>
    public override string ToString() => $"{Name} ({Role}, {State})";

    int IInstanceInfo.GetPort(string name) => Plan.Allocation.GetPort(name);

    int? IInstanceInfo.ContainerPort => Plan.Container?.Ports is [var port, ..] ? port.ContainerPort : Endpoint?.Port;

    bool IInstanceInfo.HasTcpPort => Endpoint is not null && Plan.Container?.Ports is not [{ IsUdp: true }, ..];

    ValueTask<bool> IInstanceInfo.HasAcceptedAsync(Socket connection, CancellationToken cancellationToken) =>
        _parts.Run?.Process.HasAcceptedAsync(connection, cancellationToken) ?? ValueTask.FromResult(true);

    Task<CommandResult>? IInstanceInfo.RunInContainerAsync(IReadOnlyList<string> command, string? sharedDirectory, CancellationToken cancellationToken) =>
        _parts.Run?.Process.RunInContainerAsync(command, sharedDirectory, cancellationToken);

    internal Task<ProcessUsage?> MeasureAsync(bool withSockets, CancellationToken cancellationToken) =>
        State == InstanceState.Running && _parts.Run is { } run
            ? run.MeasureAsync(withSockets, cancellationToken)
            : Task.FromResult<ProcessUsage?>(null);

    private Uri ReachableEndpoint => ClientEndpoint ?? throw new InvalidOperationException(
        $"{Name} has no port. Name one in its spec, or for a service of a compose file under 'ports'.");
}
