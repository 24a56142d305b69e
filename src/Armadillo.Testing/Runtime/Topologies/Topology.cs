using System.ComponentModel;
using System.Globalization;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Recordings;
using Armadillo.Testing.Recordings.Results;
using Armadillo.Testing.Specs;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing;

/// <summary>
/// A set of instances that start, run and stop together. When an instance crashes, every pending wait ends immediately with the crash.
/// Disposing the topology stops all instances gracefully.
/// </summary>
public sealed class Topology : IAsyncDisposable
{
    internal const string TrafficRole = TrafficRecorder.Role;

    private readonly TopologyParts _parts;
    private readonly InstanceChanges _changes;
    private readonly Func<Topology, ValueTask> _onDisposed;
    private readonly SemaphoreSlim _stopLock = new(1, 1);
    private readonly Lock _disposalLock = new();
    private TopologyStopResult? _stopResult;
    private Task? _disposal;
    private int _recordingCount;

    internal Topology(TopologyPlan plan, TopologyServices services, Func<Topology, ValueTask> onDisposed)
    {
        _onDisposed = onDisposed;
        _parts = new TopologyParts(plan, services);
        _changes = new InstanceChanges(_parts);
        Activity = new TopologyActivity(this);
        _parts.Host.Recordings = new TopologyRecordings(this);
        _parts.Host.RequestPoints.FindHosts = () => Activity.Hosts;
        TopologyPorts.Add(this);
    }

    /// <summary>The name of the spec.</summary>
    public string Name => _parts.Name;

    /// <summary>The plan from which the topology was started.</summary>
    public TopologyPlan Plan => _parts.Plan;

    /// <summary>The current state of the topology.</summary>
    public TopologyState State => _parts.State;

    /// <summary>The instances in the order of the spec, then those that were added.</summary>
    public IReadOnlyList<Instance> Instances => _parts.Instances;

    /// <summary>All events of the topology.</summary>
    public EventLog Events => _parts.Events;

    /// <summary>The topology's directory.</summary>
    public Workspace Workspace => _parts.Workspace;

    /// <summary>The crash reports of the topology, and the means to expect a crash.</summary>
    public ICrashReports CrashReports => _parts.Crashes;

    /// <summary>Injects faults into the instances and the links between them.</summary>
    public IFaults Faults => _parts.Faults;

    /// <summary>The errors that sanitizers and valgrind have found in the instances so far, oldest first.</summary>
    public IReadOnlyList<SanitizerReport> SanitizerReports => _parts.Sanitizers.All;

    /// <summary>A description of the running server, for reports.</summary>
    public string ServerDescription => _parts.ServerDescription;

    /// <summary>The factor applied to every timeout: the option of the same name, or 1,000 with the option PauseForDebugger.</summary>
    public double TimeoutMultiplier => _parts.Deadlines.Multiplier;

    /// <summary>The deadline of the running test, which limits every wait of this topology. Default: none.</summary>
    public Deadline TestDeadline
    {
        get => _parts.Deadlines.Test;
        set => _parts.Deadlines.Test = value;
    }

    /// <summary>What the topology consists of.</summary>
    internal TopologyParts Parts => _parts;

    /// <summary>What its servers and applications are doing.</summary>
    internal TopologyActivity Activity { get; }

    /// <summary>Time by the clock of its events.</summary>
    internal DateTimeOffset Now => _parts.Services.Time.GetUtcNow();

    /// <summary>Gets the instance with the given name.</summary>
    /// <exception cref="KeyNotFoundException">No instance has this name. The message lists the names.</exception>
    public Instance this[string name] => _parts.Instances.FirstOrDefault(i => i.Name == name)
        ?? throw new KeyNotFoundException($"No instance is named '{name}'. There are: {string.Join(", ", _parts.Instances.Select(i => i.Name))}.");

    /// <summary>Returns the instances of a role in the order of the spec, or an empty list if there are none.</summary>
    public IReadOnlyList<Instance> GetInstancesByRole(string role) => [.. _parts.Instances.Where(i => i.Role == role)];

    /// <summary>The instances that refer to another one in their arguments, variables or files, as in <c>{db:connectionString}</c>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public IReadOnlyList<Instance> GetUsersOf(Instance server)
    {
        ArgumentNullException.ThrowIfNull(server);
        return [.. _parts.Instances.Where(instance => instance.Plan.Spec.References.Any(reference => reference.Server == server.Name))];
    }

    /// <summary>Returns the deadline for a wait of a kit, which also ends with the start, the test and the run.</summary>
    /// <param name="timeout">Multiplied by the option TimeoutMultiplier.</param>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Deadline GetDeadline(TimeSpan timeout) => _parts.Deadlines.Within(timeout);

    /// <summary>Returns a text without the secrets of this topology, as messages and failure bundles show it.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string HideSecrets(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return _parts.Secrets.Apply(text);
    }

    /// <summary>
    /// Adds a file to the failure bundle of the running test, which must have exclusive access to the topology. The page of the bundle
    /// shows an HTML file in a frame. The file is copied unchanged, so pass its texts through <see cref="HideSecrets"/>.
    /// </summary>
    /// <param name="name">The file's path in the bundle, for example <c>chaos-1/history.jsonl</c>.</param>
    /// <param name="path">The file. It must exist until the test has ended.</param>
    /// <returns>Whether the file was added. Without an adapter, there is no bundle.</returns>
    public bool AddToFailureBundle(string name, string path)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentException.ThrowIfNullOrEmpty(path);
        if (name.Split('/', '\\').Any(part => part is "" or "." or ".." || part.Contains(':', StringComparison.Ordinal)))
        {
            throw new ArgumentException($"'{name}' is not a relative path within the bundle.", nameof(name));
        }

        if (Events.CurrentTest is not { } test)
        {
            return false;
        }

        _parts.BundleFiles[name] = (test, Path.GetFullPath(path));
        return true;
    }

    /// <summary>Waits for a condition about the topology as a whole.</summary>
    /// <param name="condition">The condition; it sees all instances.</param>
    /// <param name="timeout">The timeout, multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">The condition was not met in time.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    public Task WaitAsync(Condition condition, TimeSpan timeout, CancellationToken cancellationToken = default) =>
        WaitAsync(condition, target: null, timeout, cancellationToken);

    /// <summary>Waits for a condition about one instance.</summary>
    /// <param name="condition">The condition.</param>
    /// <param name="target">The instance.</param>
    /// <param name="timeout">The timeout, multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">The condition was not met in time.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    public Task WaitAsync(Condition condition, Instance? target, TimeSpan timeout, CancellationToken cancellationToken = default) => CancelOnCrashAsync(
        token => _parts.Waits.WaitAsync(condition, target, target is null ? $"wait of topology '{Name}'" : $"wait for {target.Name}", timeout, token),
        cancellationToken);

    /// <summary>Calls a function repeatedly until it returns the expected value, and returns that value.</summary>
    /// <typeparam name="T">The type of the value.</typeparam>
    /// <param name="description">A description of what is awaited, for example <c>the replica has the order</c>.</param>
    /// <param name="probe">
    /// Returns the current value. An exception counts as "not yet". A call that hangs is cancelled and repeated.
    /// </param>
    /// <param name="until">Returns whether a value is the expected one. By default, any value other than null and false is.</param>
    /// <param name="timeout">The timeout. Default: 60 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">There was no such value in time; the message has the last value or exception.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    public Task<T> WaitForAsync<T>(
        string description,
        Func<CancellationToken, Task<T>> probe,
        Func<T, bool>? until = null,
        TimeSpan? timeout = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(description);
        ArgumentNullException.ThrowIfNull(probe);
        until ??= static value => value is not (null or false);
        return ValueWaits.WaitAsync(this, description, probe, until, timeout, cancellationToken);
    }

    /// <summary>Runs an action, and returns the statements that have arrived at the topology's servers meanwhile.</summary>
    /// <remarks>
    /// The queries with which a driver connects are left out, and so are the library's own. So is the background work of an application in
    /// the test process, if its driver traces commands.
    /// </remarks>
    /// <param name="action">The code under test. An exception of it is passed on.</param>
    /// <param name="options">The options. Default: the defaults of <see cref="RecordingOptions"/>.</param>
    /// <exception cref="InvalidOperationException">The connections are not observed, or other tests use them in parallel.</exception>
    public Task<RequestRecording> RecordRequestsAsync(Func<Task> action, RecordingOptions? options = null) =>
        Parts.Host.Recordings.RecordAsync(servers: null, database: null, action, options);

    /// <summary>Records an action as <see cref="RecordRequestsAsync"/> does, and also returns its result.</summary>
    /// <inheritdoc cref="RecordRequestsAsync" path="/param|/exception"/>
    public Task<RecordedResult<T>> RecordWithResultAsync<T>(Func<Task<T>> action, RecordingOptions? options = null) =>
        RecordedResult.KeepAsync(action, run => RecordRequestsAsync(run, options));

    /// <summary>
    /// Waits until the applications have finished their work. The system is idle when, for a short time, the servers have seen no write,
    /// open transaction, pending message, new connection or new object, and no application has been using the CPU.
    /// </summary>
    /// <remarks>
    /// <para>
    /// The wait cannot see work that waits for a timer or the next poll, or work on a server without a kit. Empty polls do not count,
    /// nor do excluded tables and the heartbeats that were running before the baseline.
    /// </para>
    /// <para>
    /// A message is pending while it is unacknowledged, or waits in a queue with a consumer. For an application in the test process, the
    /// CPU usage of its hosted services and requests counts. Statements that wait for a lock do not count.
    /// </para>
    /// <para>
    /// Heartbeats, such as that of a scheduler which renews its lease, are recognized before the first test: the application rewrites the
    /// same row, document or key, holds a row lock or blocks a thread of the pool for 2 s, or uses the CPU for 10 s without writing. The
    /// output of the first test lists them. What begins during a test never becomes one, so exclude the lease table of an application that
    /// each test starts.
    /// </para>
    /// <para>
    /// A transaction that a killed process has left open on MongoDB does not count. ArangoDB does not say who owns a transaction, so the
    /// wait ignores those that were open when an application exited and are still open 2 s later.
    /// </para>
    /// <para>
    /// The baseline is captured after the same wait, and so is the state after an application has been restarted. Give the application a
    /// <c>Readiness</c> condition if its startup waits for a timer or an external event. On Linux, the time that a starting application
    /// waits for a CPU does not count against the timeout.
    /// </para>
    /// <para>
    /// The activity of parallel tests counts, except in their own PostgreSQL databases. So does each request to a stub or a Testcontainers
    /// module, and an HTTP request counts until its response begins. There, a heartbeat is a request that was repeated before the first
    /// test, as known by its HTTP method and path, or else by its size.
    /// </para>
    /// <para>
    /// If rows only come and go, the baseline is captured after <c>Tests:IdleTimeout</c>. A seed whose data keeps growing, or whose
    /// transaction stays open, gets four times as long, and then fails the start.
    /// </para>
    /// </remarks>
    /// <param name="timeout">Default: <see cref="TestOptions.IdleTimeout"/>; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">The system did not become idle; the message names what was still active.</exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    /// <exception cref="InvalidOperationException">No server can be watched, or no fixture runs the topology.</exception>
    public Task WaitUntilIdleAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        Activity.WaitAsync(timeout, [], cancellationToken);

    /// <summary>
    /// Waits until exactly one instance meets its <see cref="InstanceSpec.Leader"/> condition, and returns that instance. Stopped and
    /// suspended instances are not queried.
    /// </summary>
    /// <remarks>A running member that does not respond delays the wait, because it could be a second leader.</remarks>
    /// <param name="among">The candidates. Default: all instances with a leader condition, which must then have the same role.</param>
    /// <param name="timeout">The timeout. Default: 60 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">
    /// No instance or several claim to be the leader. The message contains the response of each.
    /// </exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    /// <exception cref="InvalidOperationException">No role has a leader condition, or several have one and none was chosen.</exception>
    /// <exception cref="ArgumentException">There is no candidate, or one has no leader condition or is of another topology.</exception>
    public Task<Instance> WaitForLeaderAsync(
        IEnumerable<Instance>? among = null, TimeSpan? timeout = null, CancellationToken cancellationToken = default) =>
        ValueWaits.WaitForLeaderAsync(this, among, timeout, cancellationToken);

    /// <summary>
    /// Waits until exactly one other instance of the same role claims to be the leader, and returns that instance. The previous leader is
    /// not queried, because an isolated leader may not know that it was replaced.
    /// </summary>
    /// <param name="previous">The previous leader.</param>
    /// <param name="timeout">The timeout. Default: 60 s; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">
    /// No instance or several claim to be the leader. The message contains the response of each.
    /// </exception>
    /// <exception cref="InstanceCrashedException">An instance crashed.</exception>
    /// <exception cref="ArgumentException">The instance has no leader condition, or no other instance of its role has one.</exception>
    public Task<Instance> WaitForNewLeaderAsync(Instance previous, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(previous);
        return ValueWaits.WaitForNewLeaderAsync(this, previous, timeout, cancellationToken);
    }

    /// <summary>Runs an operation, and aborts it with an exception as soon as any instance crashes.</summary>
    /// <param name="operation">The operation. If it does not observe its token, it is abandoned.</param>
    /// <param name="cancellationToken">The caller's token. Its cancellation takes precedence over a crash.</param>
    /// <exception cref="InstanceCrashedException">An instance crashed, during the call or before.</exception>
    public Task<T> CancelOnCrashAsync<T>(Func<CancellationToken, Task<T>> operation, CancellationToken cancellationToken = default) =>
        _parts.Crashes.CancelOnCrashAsync(token => operation(token).WaitAsync(token), cancellationToken);

    /// <inheritdoc cref="CancelOnCrashAsync{T}(Func{CancellationToken, Task{T}}, CancellationToken)"/>
    public Task CancelOnCrashAsync(Func<CancellationToken, Task> operation, CancellationToken cancellationToken = default) =>
        _parts.Crashes.CancelOnCrashAsync(token => operation(token).WaitAsync(token), cancellationToken);

    /// <summary>Checks every server now, without waiting for the next check of its monitor.</summary>
    /// <returns>The result for each, in the order of the spec. A server that does not run is unhealthy.</returns>
    public async Task<IReadOnlyList<HealthResult>> CheckHealthAsync(CancellationToken cancellationToken = default) =>
        await Task.WhenAll(Instances.Select(instance => _parts.Monitors.CheckAsync(instance, cancellationToken))).ConfigureAwait(false);

    /// <summary>
    /// Reads the stacks of all running instances, to find out why a server hangs. The processes are paused meanwhile, usually for less than
    /// a second.
    /// </summary>
    public Task<IReadOnlyList<InstanceStacks>> ReadStacksAsync(CancellationToken cancellationToken = default) =>
        _parts.Hangs.ReadAllStacksAsync().WaitAsync(cancellationToken);

    /// <summary>
    /// Starts an additional server in the running topology and waits until it is ready. A server that a test adds is removed after the
    /// test.
    /// </summary>
    /// <param name="spec">The server. Its name must be new, and its dependencies must be running.</param>
    /// <param name="cancellationToken">Cancels the start; nothing remains.</param>
    /// <exception cref="SpecException">The spec is invalid, or cannot be run on this machine.</exception>
    /// <exception cref="InvalidOperationException">The topology does not run, or other tests use it at the same time.</exception>
    /// <exception cref="InstanceCrashedException">The server crashed during its start. Nothing else fails because of it.</exception>
    /// <exception cref="TimeoutException">The instance did not become ready in time.</exception>
    public Task<Instance> AddInstanceAsync(InstanceSpec spec, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(spec);
        return _changes.AddAsync(spec, cancellationToken);
    }

    /// <summary>
    /// Stops a server and removes it from the running topology. Its port is free again if it is fixed or the server was added; its files
    /// stay until the topology ends. When a test removes a server that it has not added, the next test gets a fresh topology.
    /// </summary>
    /// <param name="instance">The server.</param>
    /// <param name="cancellationToken">Cancels the stop; the server then remains.</param>
    /// <returns>How the server stopped.</returns>
    /// <exception cref="ArgumentException">The instance belongs to another topology, or was removed.</exception>
    /// <exception cref="InvalidOperationException">The topology does not run, or other tests use it at the same time.</exception>
    public Task<InstanceStopResult> RemoveInstanceAsync(Instance instance, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(instance);
        return _changes.RemoveAsync(instance, cancellationToken);
    }

    /// <summary>
    /// Records the network traffic of servers with <c>tcpdump</c>, which usually requires root. After 250 MB the oldest traffic is
    /// overwritten.
    /// </summary>
    /// <param name="instances">The servers. Default: all.</param>
    /// <param name="cancellationToken">Cancels the start of the recording.</param>
    /// <returns>
    /// The instance that runs the capture. Remove it to end the capture; otherwise the capture ends with the test. The files
    /// <c>traffic.pcap*</c> are in its data directory.
    /// </returns>
    /// <exception cref="SpecException"><c>tcpdump</c> is not installed.</exception>
    /// <exception cref="InstanceCrashedException">
    /// The capture is not permitted. The message contains the output of <c>tcpdump</c>.
    /// </exception>
    public Task<Instance> CaptureTrafficAsync(IReadOnlyCollection<Instance>? instances = null, CancellationToken cancellationToken = default)
    {
        var ports = (instances ?? [.. _parts.Instances]).SelectMany(instance => TrafficRecorder.GetPorts(instance.Plan.Allocation)).Distinct().ToList();
        if (ports.Count == 0)
        {
            throw new ArgumentException("None of the servers has a port.", nameof(instances));
        }

        var name = string.Create(CultureInfo.InvariantCulture, $"{TrafficRole}-{Interlocked.Increment(ref _recordingCount)}");
        return AddInstanceAsync(TrafficRecorder.Create(name, _ => ports), cancellationToken);
    }

    /// <summary>
    /// Stops all instances gracefully, dependents first, otherwise in parallel. Continues after an error and reports all
    /// errors together. A second call returns the first result.
    /// </summary>
    public async Task<TopologyStopResult> StopAsync(CancellationToken cancellationToken = default)
    {
        if (_stopResult is { } earlier)
        {
            return earlier;
        }

        using var turn = await _stopLock.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (_stopResult is null)
        {
            // Stored even if the caller has cancelled the stop: everything was killed, and the next call must not report a clean stop.
            _stopResult = await new StopSequence(_parts).RunAsync(cancellationToken).ConfigureAwait(false);
            _changes.ReleasePorts();
            cancellationToken.ThrowIfCancellationRequested();
        }

        return _stopResult;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        lock (_disposalLock)
        {
            return new ValueTask(_disposal ??= Task.Run(DisposeCoreAsync));
        }
    }

    /// <summary>Stops everything after a start that has failed or was cancelled, and keeps the logs.</summary>
    /// <param name="cancellationToken">The token of the start.</param>
    internal async Task<TopologyStopResult> AbortStartAsync(CancellationToken cancellationToken)
    {
        Workspace.Keep(cancellationToken.IsCancellationRequested ? "the start was cancelled" : "the start failed");
        return _stopResult = await new StopSequence(_parts).AbortStartAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stops watching the servers and lets another process take them over, with their directory.</summary>
    internal async Task DetachAsync()
    {
        using var turn = await _stopLock.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        _stopResult ??= await new StopSequence(_parts).DetachAsync().ConfigureAwait(false);
    }

    private async Task DisposeCoreAsync()
    {
        await StopAsync(CancellationToken.None).ConfigureAwait(false);
        await _onDisposed(this).ConfigureAwait(false);
        _parts.Dispose();
        _changes.Dispose();
    }
}
