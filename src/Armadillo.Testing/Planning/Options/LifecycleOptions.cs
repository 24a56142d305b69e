using Armadillo.Testing.Specs;

namespace Armadillo.Testing;

/// <summary>
/// Timeouts and limits for all instances, which override those in their specs: for slow machines, or to investigate a problem without changing code.
/// </summary>
public sealed class LifecycleOptions
{
    /// <summary>Replaces <see cref="InstanceSpec.StartTimeout"/>; a topology then gets at least that time for each of its instances. Default: that of the spec.</summary>
    public TimeSpan? StartTimeout { get; set; }

    /// <summary>Replaces the limit of <see cref="InstanceSpec.StartRetries"/>, 0 or more. Default: that of the spec.</summary>
    public int? StartRetries { get; set; }

    /// <summary>
    /// The longest pause between two readiness checks. An instance that writes to its log is checked sooner. Default: 500 ms.
    /// </summary>
    public TimeSpan? ReadinessInterval { get; set; }

    /// <summary>Replaces <see cref="HealthSpec.Interval"/>. Default: that of the spec.</summary>
    public TimeSpan? HealthInterval { get; set; }

    /// <summary>Replaces <see cref="StopSpec.GracePeriod"/>. Default: that of the spec.</summary>
    public TimeSpan? GracePeriod { get; set; }

    /// <summary>
    /// Aborts a start or a test when neither a server nor the test has written output for this long, and reports where they are stuck. With
    /// NUnit, only starts are aborted. Default: never.
    /// </summary>
    public TimeSpan? SilenceTimeout { get; set; }

    /// <summary>Runs servers under a tool that finds memory errors, profiles the heap or records the execution. Default: none.</summary>
    public ServerWrapper Wrapper { get; set; }

    /// <summary>The names and roles of the servers that <see cref="Wrapper"/> applies to, separated by commas. Default: all that are processes.</summary>
    public string? WrappedServers { get; set; }

    /// <summary>
    /// Whether the network traffic of all servers is recorded from the first packet on. Default: false. Needs <c>tcpdump</c> and permission
    /// to capture packets, which usually means root.
    /// </summary>
    public bool CaptureTraffic { get; set; }

    /// <summary>Turns on <see cref="TopologySpec.AllowLinkFaults"/> for every spec. Default: false.</summary>
    public bool AllowLinkFaults { get; set; }

    /// <summary>
    /// Turns on <see cref="ObserveConnectionsAttribute"/>, which includes <see cref="AllowLinkFaults"/>, for every spec. Default: false.
    /// </summary>
    public bool ObserveConnections { get; set; }

    /// <inheritdoc cref="TopologySpec.ObservesClients"/>
    internal bool ObservesClients { get; set; }

    /// <summary>Whether a test class asks for <see cref="IFaults"/>, so that a topology gets links if it can have them.</summary>
    internal bool OffersFaults { get; set; }

    /// <summary>
    /// Whether the data directory of each server process is on a separate disk that a test can fill. The disk is a tmpfs, so the data
    /// occupies memory. Where this is not supported, the servers start as usual and tests that fill a disk are skipped. Default: false.
    /// </summary>
    public bool AllowDiskFaults { get; set; }

    /// <summary>The time between two measurements of memory and CPUs, for failure bundles, metrics and alerts. Default: 1 s.</summary>
    public TimeSpan MeasurementInterval { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Memory in bytes that each server may use; an alert is raised when it is nearly reached. A container's own limit takes precedence.
    /// Default: no limit.
    /// </summary>
    public long? MaxMemory { get; set; }

    /// <summary>The number of CPUs that each server may keep busy; like <see cref="MaxMemory"/>. Default: no limit.</summary>
    public double? MaxProcessors { get; set; }

    /// <summary>Whether every value is valid.</summary>
    internal bool IsValid => StartTimeout is null or { Ticks: > 0 } && StartRetries is null or >= 0 && ReadinessInterval is null or { Ticks: > 0 }
        && HealthInterval is null or { Ticks: > 0 } && GracePeriod is null or { Ticks: >= 0 } && SilenceTimeout is null or { Ticks: > 0 } && MeasurementInterval > TimeSpan.Zero
        && MaxMemory is null or > 0 && MaxProcessors is null or > 0;

    private bool ChangesSpecs => StartTimeout is not null || StartRetries is not null || HealthInterval is not null
        || GracePeriod is not null || Wrapper != ServerWrapper.None || CaptureTraffic || AllowLinkFaults || ObserveConnections
        || ObservesClients || OffersFaults;

    internal bool LinksAllConnectionsOf(TopologySpec spec) =>
        spec.AllowLinkFaults || AllowLinkFaults || ObserveConnections || (OffersFaults && spec.CanHaveLinks);

    /// <summary>Returns the spec with every value that is set here applied to it.</summary>
    internal TopologySpec ApplyTo(TopologySpec spec) => !ChangesSpecs ? spec : spec with
    {
        AllowLinkFaults = LinksAllConnectionsOf(spec),
        ObservesConnections = spec.ObservesConnections || ObserveConnections,
        ObservesClients = ObservesClients,
        StartTimeout = StartTimeout is { } timeout && timeout * spec.Instances.Count > spec.StartTimeout ? timeout * spec.Instances.Count : spec.StartTimeout,
        Instances = AddRecorder([.. spec.Instances.Select(instance => ApplyTimesTo(Wrap(instance)))]),
    };

    /// <summary>Every server waits for the recorder, so that its first packet is recorded.</summary>
    private IReadOnlyList<InstanceSpec> AddRecorder(IReadOnlyList<InstanceSpec> instances)
    {
        const string Name = TrafficRecorder.Role;
        return !CaptureTraffic || instances.Any(instance => instance.Role == TrafficRecorder.Role) ? instances :
        [
            TrafficRecorder.Create(Name, plan => plan.Instances.SelectMany(TrafficRecorder.GetPorts)),
            .. instances.Select(instance => instance with { DependsOn = [.. instance.DependsOn, Dependency.OnInstance(Name)] }),
        ];
    }

    private InstanceSpec Wrap(InstanceSpec instance)
    {
        var wrapper = Wrapper switch
        {
            ServerWrapper.Valgrind => LaunchWrapper.Valgrind(),
            ServerWrapper.Massif => LaunchWrapper.Massif(),
            ServerWrapper.Rr => LaunchWrapper.Rr(),
            _ => null,
        };
        var isChosen = WrappedServers is null || WrappedServers.Split(',', StringSplitOptions.TrimEntries).Any(name => name == instance.Name || name == instance.Role);
        return wrapper is null || !isChosen || instance is not { Container: null, IsLaunched: true } || instance.Program == wrapper.Program
            || instance.Role == TrafficRecorder.Role
            ? instance
            : instance.WithWrapper(wrapper);
    }

    private InstanceSpec ApplyTimesTo(InstanceSpec instance) => instance with
    {
        StartTimeout = StartTimeout * instance.TimeoutMultiplier ?? instance.StartTimeout,
        StartRetries = StartRetries is { } retries ? instance.StartRetries with { Limit = retries } : instance.StartRetries,
        Health = HealthInterval is { } interval && instance.Health is { } health && health != HealthSpec.None ? health with { Interval = interval } : instance.Health,
        Stop = GracePeriod is { } grace ? instance.Stop with { GracePeriod = grace * instance.TimeoutMultiplier } : instance.Stop,
    };
}

/// <summary>A tool under which a server runs.</summary>
public enum ServerWrapper
{
    /// <summary>The server runs without a wrapper.</summary>
    None,

    /// <summary>valgrind's memcheck, see <see cref="LaunchWrapper.Valgrind"/>.</summary>
    Valgrind,

    /// <summary>rr, see <see cref="LaunchWrapper.Rr"/>.</summary>
    Rr,

    /// <summary>valgrind's heap profiler, see <see cref="LaunchWrapper.Massif"/>.</summary>
    Massif,
}
