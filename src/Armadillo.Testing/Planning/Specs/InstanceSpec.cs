using System.ComponentModel;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Specs;

namespace Armadillo.Testing;

/// <summary>An immutable description of one server process.</summary>
public sealed record InstanceSpec
{
    /// <summary>Windows translates its text, but many runtimes add the number.</summary>
    private static readonly string[] _portConflictTexts =
        ["address already in use", "only one usage of each socket address", "WSAEADDRINUSE", "error 10048", "Exception (10048)"];

    /// <summary>The name, unique in the topology, for example <c>dbserver-1</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The role, shared by instances of a kind, for example <c>dbserver</c>.</summary>
    public required string Role { get; init; }

    /// <summary>
    /// The executable: a path, or a bare name that is looked up on PATH when the plan is made. With <see cref="Container"/> it is looked up
    /// in the image, and an empty one means the image's entry point.
    /// </summary>
    /// <remarks>
    /// <para>
    /// On Windows, a name without an extension is resolved with <c>PATHEXT</c>. The library uses the <c>dotnet.exe</c> that runs the tests,
    /// and falls back to the one in <c>DOTNET_ROOT</c> or on <c>PATH</c>.
    /// </para>
    /// <para>
    /// Arguments of a batch file are quoted so that <c>cmd.exe</c> does not interpret <c>"</c>, <c>%</c>, <c>&amp;</c>, <c>|</c>, <c>^</c>
    /// or <c>!</c>. They reach an executable unchanged if the batch file passes them on as <c>%*</c> or <c>%1</c>, without <c>call</c> or
    /// delayed expansion. Arguments with line breaks and command lines longer than 8,191 characters are rejected.
    /// </para>
    /// <para>The quoting of percent signs is untested, because Wine's <c>cmd.exe</c> expands them twice.</para>
    /// </remarks>
    public required string Program { get; init; }

    /// <summary>
    /// Returns the commands that a kit runs with the executable before the plan is made. It gets the results so far and returns the next
    /// commands, or none at the end. The results are in <see cref="PlanContext.Answers"/>. Default: no commands.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Func<IReadOnlyList<ProgramAnswer>, IReadOnlyList<ProgramQuestion>> Questions { get; init; } = static _ => [];

    /// <summary>Runs the executable in a container. By default, it runs as a local process.</summary>
    public ContainerSpec? Container { get; init; }

    /// <summary>The arguments, as a function of the plan. Default: none.</summary>
    public Func<PlanContext, IEnumerable<string>> Arguments { get; init; } = static _ => [];

    /// <summary>Environment variables to add or replace. Default: none.</summary>
    public Func<PlanContext, IEnumerable<KeyValuePair<string, string>>> Environment { get; init; } = static _ => [];

    /// <summary>
    /// The connection values in addition to <c>host</c>, <c>port</c>, <c>address</c> and <c>url</c>, such as a <c>connectionString</c>.
    /// Other servers get them as <c>{NAME:connectionString}</c>, and tests from <see cref="Instance.Access"/>. Called after
    /// <see cref="Prepare"/>. Default: none.
    /// </summary>
    public Func<PlanContext, IEnumerable<KeyValuePair<string, string>>> Access { get; init; } = static _ => [];

    /// <summary>
    /// The name of the instance whose connections this one pools. Applications that ask for the address, <c>url</c> or
    /// <c>connectionString</c> of that instance get those of this one. Default: none.
    /// </summary>
    public string? PoolerOf { get; init; }

    /// <summary>The values of other instances that its arguments, variables and files contain. It starts after these instances.</summary>
    /// <remarks>An address that is part of a circle imposes no order.</remarks>
    internal IReadOnlyList<ServerReference> References { get; init; } = [];

    /// <summary>Whether it forms a group with the instances of the same role, because its spec has a count or names the role.</summary>
    internal bool IsInGroup { get; init; }

    /// <summary>
    /// Names of the instances without which it may not become ready: the others of its circle of references, and those with which it
    /// shares a leader. Set by the planner.
    /// </summary>
    internal IReadOnlyList<string> Peers { get; init; } = [];

    /// <summary>
    /// Whether the process gets the environment variables of the test host too. Default: true, but never in a container. TMPDIR always
    /// points to the instance's own directory.
    /// </summary>
    public bool InheritEnvironment { get; init; } = true;

    /// <summary>
    /// Environment variables of the test host that are not passed on, for example sanitizer settings meant for others. Default: none.
    /// </summary>
    public IReadOnlyList<string> WithheldVariables { get; init; } = [];

    /// <summary>What the message adds when the executable, or the container engine for its image, is missing. Default: nothing.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? InstallationAdvice { get; init; }

    /// <summary>The ports. Default: one, named <c>main</c>.</summary>
    public IReadOnlyList<PortSpec> Ports { get; init; } = [PortSpec.Main];

    /// <summary>
    /// <c>0.0.0.0</c> lets this instance listen on all interfaces, while the others stay on loopback. No other address is possible here.
    /// Default: <see langword="null"/>, for <see cref="TopologySpec.ListenAddress"/>.
    /// </summary>
    public string? ListenAddress { get; init; }

    /// <summary>
    /// The scheme of <see cref="Instance.Endpoint"/>. Default: <c>http</c> when the readiness condition is an HTTP request, else
    /// <c>tcp</c>.
    /// </summary>
    public string? Scheme { get; init; }

    /// <summary>Creates the protocol of its first port, which sweeps read. Called once per instance. Default: HTTP/1.1.</summary>
    public Func<IWireProtocol>? CreateProtocol { get; init; }

    /// <summary>For kits: reads the product and its version from <see cref="PlanContext.Answers"/>. Default: none.</summary>
    public Func<PlanContext, string?>? DescribeProduct { get; init; }

    /// <summary>
    /// For kits: whether it is an entry point of a deployment, at whose first port failure points, recordings and sweeps see the tests
    /// without <c>[ObserveConnections]</c>. The kit's clients must then use <c>FindFailurePointLink</c>. Default: false.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool AllowsClientLink { get; init; }

    /// <summary>
    /// Creates an ADO.NET connection through which a sweep reads the rows of a server without a kit, so that it needs no invariant. The
    /// callback gets the server's own values, such as <c>connectionString</c>, <c>host</c> and <c>port</c>, which lead past its link. The
    /// sweep opens and disposes the connection, and finds the tables in <c>INFORMATION_SCHEMA</c>. Default: none.
    /// </summary>
    /// <remarks>The summary of the sweep names the columns that the driver cannot read.</remarks>
    public Func<IReadOnlyDictionary<string, string>, System.Data.Common.DbConnection>? CreateConnection { get; init; }

    /// <summary>Dependencies that must be ready before the launch. Default: none.</summary>
    public IReadOnlyList<Dependency> DependsOn { get; init; } = [];

    /// <summary>For kits: a role whose instances stop before this one, although their start does not wait for it. Default: none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? StopsAfterRole { get; init; }

    /// <summary>The condition that completes the start. Default: the process is launched.</summary>
    public Condition Readiness { get; init; } = Condition.Launched;

    /// <summary>
    /// A condition that holds while this instance is the leader or primary of its role; see <see cref="Topology.WaitForLeaderAsync"/>. It
    /// must query the current state, so a log line is not suitable. Link faults do not affect it. If a test leaves the role with a
    /// different leader, none or several, the next test gets a fresh topology. Default: none.
    /// </summary>
    /// <remarks>After a test, the cleanup waits up to 20 s for an election if there was a fault or restart, and 2 s otherwise.</remarks>
    public Condition? Leader { get; init; }

    /// <summary>
    /// Whether a test may leave a different leader for the next test, because the members are equal and elect one, as in Raft. Requires
    /// <see cref="Leader"/>. Default: false.
    /// </summary>
    public bool LeaderMayChange { get; init; }

    /// <summary>
    /// Whether <see cref="Leader"/> only identifies the leader, because the kit waits for the election after a test itself. Default: no.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool IsLeaderManagedByKit { get; init; }

    /// <summary>
    /// Names the instances among which one leads, for a kit whose primary and replicas have different roles. Default: those of the
    /// same role.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string? LeaderGroup { get; init; }

    /// <summary>Whether the core takes care of the leader of its role.</summary>
    internal bool HasManagedLeader => Leader is not null && !IsLeaderManagedByKit;

    /// <summary>The time limit from launch to readiness. Default: 60 s; multiplied by the option TimeoutMultiplier.</summary>
    public TimeSpan StartTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The number of retries of a failed start. Default: none.</summary>
    public RestartPolicy StartRetries { get; init; } = RestartPolicy.Never;

    /// <summary>
    /// How the instance's health is monitored. By default, the HTTP requests of <see cref="Readiness"/> are repeated every 5 s, and a
    /// suspended process is unhealthy. <see cref="HealthSpec.None"/> disables the checks.
    /// </summary>
    public HealthSpec? Health { get; init; }

    /// <summary>
    /// The number of automatic restarts after crashes. Such a crash is recorded, but cancels no waits until the limit is reached. Default:
    /// never.
    /// </summary>
    public RestartPolicy Restart { get; init; } = RestartPolicy.Never;

    /// <summary>
    /// Log files that the executable writes itself, for example <c>{data}/error.log</c>. Their lines are added to its standard error, also
    /// after the executable has rotated them. Relative to the working directory, with the placeholders of <see cref="ServerSpec"/>; the
    /// name of a file may contain <c>*</c>. Default: none.
    /// </summary>
    public IReadOnlyList<string> LogFiles { get; init; } = [];

    /// <summary>
    /// Texts that fail the running test when the instance logs a line with one of them, for example <c>FATAL</c>. Searched in the log files at
    /// the end of each test. Default: none.
    /// </summary>
    public IReadOnlyList<string> ForbiddenLogTexts { get; init; } = [];

    /// <summary>Texts of lines that look bad but are harmless: they neither fail a test nor count as the cause of a crash. Default: none.</summary>
    public IReadOnlyList<string> HarmlessLogTexts { get; init; } = [];

    /// <summary>Commands whose output is added to the failure bundle of a failed test. Default: none.</summary>
    public IReadOnlyList<DiagnosticCommand> Diagnostics { get; init; } = [];

    /// <summary>
    /// Whether the instance is restarted after each test with exclusive access. Use this for an application that keeps state in memory.
    /// Default: false.
    /// </summary>
    public bool RestartAfterEachTest { get; init; }

    /// <summary>
    /// Whether the instance is restarted with the baseline's data directory after each test with exclusive access. Instances that depend on
    /// it are restarted too. A server that a kit resets does not need this. Default: false.
    /// </summary>
    public bool ResetDataDirectory { get; init; }

    /// <summary>
    /// Returns the server's data to its initial state after each test with exclusive access, for example with a request. The callback may
    /// be called several times in a row. A server that a kit resets does not need this. Default: none.
    /// </summary>
    public Func<IInstanceInfo, CancellationToken, Task>? Reset { get; init; }

    /// <summary>
    /// Whether the process runs without the rights of an administrator on Windows, for a server that refuses an elevated user. Processes on
    /// other systems and containers keep their user. Default: false.
    /// </summary>
    public bool DropAdministratorRights { get; init; }

    /// <summary>Whether it is a .NET application that asks the test host at its failure points.</summary>
    internal bool HasFailurePoints { get; init; }

    /// <summary>Whether a startup hook makes failure points of its activities.</summary>
    internal bool ObservesActivities { get; init; }

    /// <summary>
    /// For kits: whether clients may reach this existing server only through <see cref="IServerLease.ProxyEndpoint"/>. Its own address then
    /// counts as a foreign server, so the kit must connect with <c>KitSockets</c>. Default: false.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public bool IsBehindProxy { get; init; }

    /// <summary>Lists the settings of a .NET application that can load the startup hook; null for any other instance.</summary>
    internal Func<IEnumerable<ApplicationSetting>>? ListSettings { get; init; }

    /// <summary>Whether its directory has rules for the startup hook, which then keeps it from foreign servers.</summary>
    internal bool RefusesForeignServers { get; init; }

    /// <summary>How much slower it is than usual, because it runs under another program.</summary>
    internal double TimeoutMultiplier { get; init; } = 1;

    /// <summary>A server that already runs, instead of a program to start. Default: none. See <see cref="ForExternal"/>.</summary>
    internal ExternalServer? External { get; init; }

    /// <summary>Whether <see cref="AcquireLease"/> starts it through the user's code, instead of a launcher.</summary>
    internal bool IsStartedByCallback { get; init; }

    /// <summary>Whether the library launches it, as a process or in a container.</summary>
    internal bool IsLaunched => External is null && !IsStartedByCallback;

    /// <summary>
    /// Creates or reserves what the topology uses on a server that already runs; see <see cref="ForExternal"/>. Called when the instance is
    /// planned. The lease is disposed when the topology ends, after its other instances, also when the start fails. Default: nothing.
    /// </summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Func<PlanContext, CancellationToken, Task<IServerLease>>? AcquireLease { get; init; }

    /// <summary>How the instance is stopped.</summary>
    public StopSpec Stop { get; init; } = new();

    /// <summary>Whether the executable exits by itself. It is ready when it has exited with code 0. Default: false.</summary>
    public bool RunsToCompletion { get; init; }

    /// <summary>Whether the program may also end by itself: an exit with code 0 is no crash. Nothing waits for it. Default: no.</summary>
    internal bool MayComplete { get; init; }

    /// <summary>The same, for a program that others wait for: it must have been ready before. Default: no.</summary>
    internal bool MayCompleteWhenReady { get; init; }

    /// <summary>Writes files that the executable needs, after ports and directories are decided and before the first launch.</summary>
    public Func<PlanContext, CancellationToken, Task>? Prepare { get; init; }

    /// <summary>Limits of the process.</summary>
    public ProcessLimits Limits { get; init; } = ProcessLimits.None;

    /// <summary>
    /// The working directory of the process. By default, each instance has a separate directory, so that files such as core dumps do not
    /// overwrite each other.
    /// </summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>
    /// Returns an explanation of an exit of this executable, or <see langword="null"/> if the exit has no special meaning.
    /// </summary>
    public Func<ProcessExit, string?> ExplainExit { get; init; } = static _ => null;

    /// <summary>
    /// Whether a crash during the start means that another process has the port; the topology is then started again on a
    /// fresh plan. Default: a log line says <c>address already in use</c>, or has the text or number of that error on Windows.
    /// </summary>
    public Func<ProcessExit, IReadOnlyList<string>, bool> IsPortConflict { get; init; } =
        static (_, lines) => lines.Any(line => _portConflictTexts.Any(text => line.Contains(text, StringComparison.OrdinalIgnoreCase)));

    /// <summary>Whether a log line is important and shown to the user: errors, warnings, crashes. Default: none is.</summary>
    public Func<string, bool> IsImportantLogLine { get; init; } = static _ => false;

    /// <summary>
    /// Whether a log line only reports normal work, such as an accepted connection. The output of a failed test leaves such lines to the
    /// failure bundle, unless an instance has stopped or started during the test. Default: none does.
    /// </summary>
    public Func<string, bool> IsRoutineLogLine { get; init; } = static _ => false;

    /// <summary>Returns a copy that runs under a wrapper, for example <see cref="LaunchWrapper.Valgrind"/>.</summary>
    public InstanceSpec WithWrapper(LaunchWrapper wrapper) => (wrapper ?? throw new ArgumentNullException(nameof(wrapper))).Wrap(this);

    /// <summary>Creates the spec of a server that already runs.</summary>
    /// <param name="name">The name, unique in the topology.</param>
    /// <param name="role">The role of the instance.</param>
    /// <param name="endpoint">The address on which the server listens.</param>
    /// <param name="process">The server's process, if its exit should count as a crash. Default: not monitored.</param>
    public static InstanceSpec ForExternal(string name, string role, Uri endpoint, ProcessIdentity? process = null)
    {
        ArgumentNullException.ThrowIfNull(endpoint);
        return new InstanceSpec
        {
            Name = name,
            Role = role,
            Program = "",
            Ports = [],
            Scheme = endpoint.Scheme,
            External = new ExternalServer(endpoint, process),
        };
    }
}

/// <summary>A port that an instance needs.</summary>
/// <param name="Name">The name by which arguments refer to the port. Readiness checks use an instance's first port.</param>
/// <param name="Number">A fixed port, 1 to 65535. Default: any free one is leased.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record PortSpec(string Name, int? Number = null)
{
    /// <summary>Leases the first free port from this number on, so that people can find it in a browser. Default: any free port.</summary>
    public int? PreferredNumber { get; init; }

    /// <summary>The one port of an ordinary server.</summary>
    public static PortSpec Main { get; } = new("main");
}

/// <summary>A server that already runs. It is monitored and used, but never stopped, killed or suspended.</summary>
/// <param name="Endpoint">Where it listens.</param>
/// <param name="Process">Its process, if it runs on this machine and its exit should count as a crash. Default: only its health is monitored.</param>
internal sealed record ExternalServer(Uri Endpoint, ProcessIdentity? Process = null);

/// <summary>A value in the configuration of an application, which another source may hide.</summary>
/// <param name="Key">The key, with colons.</param>
/// <param name="Value">The value.</param>
/// <param name="IsOfSpec">Whether the spec sets it.</param>
internal sealed record ApplicationSetting(string Key, string Value, bool IsOfSpec);
