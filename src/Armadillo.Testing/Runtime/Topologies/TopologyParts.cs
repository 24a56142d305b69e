using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Disks;
using Armadillo.Testing.Events;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Faults;
using Armadillo.Testing.Instances;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Links;
using Armadillo.Testing.Native;
using Armadillo.Testing.Plans;
using Armadillo.Testing.Processes;
using Armadillo.Testing.Secrets;
using Armadillo.Testing.Time;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Armadillo.Testing.Topologies;

/// <summary>The parts of one topology: its instances, and what starts, watches, disturbs, explains and stops them.</summary>
internal sealed class TopologyParts : IDisposable
{
    private readonly IDisposable _logSubscription;

    public TopologyParts(TopologyPlan plan, TopologyServices services)
    {
        Plan = plan;
        Services = services;
        Deadlines = services.CreateDeadlines();
        Secrets = new SecretMask(Workspace.Directory);
        LogMask = new LogMask(Secrets);
        Events = new EventLog(services.Time) { Secrets = Secrets };
        _logSubscription = Events.Subscribe(new EventLogger(Name, services.LoggerFactory).Write);
        Use = new TestUse(Name);
        Containers = new TopologyContainers(Name, services.Provider, services.TakenOverContainers);
        Disks = new TopologyDisks(services.LifecycleOptions.AllowDiskFaults);
        Hangs = new HangDiagnosis(this);
        Waits = new Waits(this);
        Crashes = new Crashes(this);
        Sanitizers = new SanitizerFindings(services.CrashOptions, Events, Workspace);
        Monitors = new Monitors(this);
        ClientLinks = new ClientLinks(this);
        Host = new InstanceHost(Name, Events, Deadlines, Use, Monitors.StoppingToken)
        {
            Secrets = Secrets,
            Waits = Waits,
            Crashes = Crashes,
            Hangs = Hangs,
            Sanitizers = Sanitizers,
            Disks = Disks,
            RequestPoints = new RequestFailurePoints(() => AnyLinks),
            OpenClientLink = ClientLinks.Open,
            SkipIfClientsAreUnseen = SkipIfClientsAreUnseen,
            GetContainerLauncher = () => Containers.Launcher,
            SetInstanceDown = (name, isDown) => AnyLinks?.SetInstanceDown(name, isDown),
            IsContinued = plan.IsContinued,
        };
        foreach (var instance in plan.Instances)
        {
            AddInstance(instance);
        }

        Secrets.AddFiles();
        Links = plan.Spec.AllowLinkFaults ? new TopologyLinks([.. Instances.Select(AsLinkEndpoint)], services.Time) : null;
        Faults = new TopologyFaults(new FaultHost(plan.Spec, Instances, Host, WaitForFaultAsync), Links);
        Requests = new RequestLog(Instances);
    }

    public string Name => Plan.Spec.Name;

    public TopologyPlan Plan { get; }

    public Workspace Workspace => Plan.Workspace;

    public TopologyServices Services { get; }

    public Deadlines Deadlines { get; }

    /// <summary>What a test has added to its failure bundle, by the name in the bundle.</summary>
    public ConcurrentDictionary<string, (string Test, string Path)> BundleFiles { get; } = new(StringComparer.Ordinal);

    /// <summary>Hides passwords in any text that people get to see.</summary>
    public SecretMask Secrets { get; }

    public LogMask LogMask { get; }

    public EventLog Events { get; }

    public InstanceList Instances { get; } = new();

    public InstanceHost Host { get; }

    public TestUse Use { get; }

    public TopologyContainers Containers { get; }

    public TopologyDisks Disks { get; }

    public HangDiagnosis Hangs { get; }

    public Waits Waits { get; }

    public Crashes Crashes { get; }

    public SanitizerFindings Sanitizers { get; }

    public Monitors Monitors { get; }

    /// <summary>The links between the instances; null when they reach each other directly.</summary>
    public TopologyLinks? Links { get; }

    public ClientLinks ClientLinks { get; }

    /// <summary>The links of all connections, or else those of the clients alone.</summary>
    public TopologyLinks? AnyLinks => Links ?? ClientLinks.Links;

    /// <summary>The links, if they read the requests of every client; otherwise null.</summary>
    public TopologyLinks? ObservedLinks => Plan.Spec.ObservesConnections || ObservesEntryPoints ? AnyLinks : null;

    public TopologyFaults Faults { get; }

    public HeldFailurePoints HeldFailurePoints { get; } = new();

    public RequestLog Requests { get; }

    public TestBeginnings TestBeginnings { get; } = new();

    public TopologyState State { get; private set; } = TopologyState.Created;

    /// <summary>The largest multiplier of any instance: one server under valgrind or rr holds up the whole topology.</summary>
    public double SlowestInstanceMultiplier => Instances.Select(instance => instance.Plan.Spec.TimeoutMultiplier).DefaultIfEmpty(1).Max();

    /// <summary>Which server runs, for reports.</summary>
    public string ServerDescription => Plan.Spec.ServerDescription ?? string.Join(", ", Plan.Instances.Select(Describe).Distinct(StringComparer.Ordinal));

    /// <summary>Whether it is one deployment without an application, and each of its entry points has an observed link.</summary>
    private bool ObservesEntryPoints
    {
        get
        {
            var plans = Instances.Select(instance => instance.Plan).ToList();
            var entryPoints = plans.FindAll(plan => Plan.Spec.CanLinkClients(plan.Spec));
            var isOneDeployment = Plan.Spec.Parts.Count == 1 && plans.TrueForAll(plan => plan.Spec.CreateProtocol is not null);
            var areLinked = entryPoints.Count > 0 && entryPoints.TrueForAll(plan => plan.Allocation.HasClientLink);
            return Plan.Spec.ObservesClients && isOneDeployment && areLinked;
        }
    }

    /// <inheritdoc cref="InstanceHost.SkipIfClientsAreUnseen"/>
    public void SkipIfClientsAreUnseen(Instance server, RequestWatch watch)
    {
        var plans = Instances.Where(instance => !instance.Parts.HasCompleted).Select(instance => instance.Plan);
        var unseen = SharedNetwork.FindUnseenClients(Plan.Spec, plans, server.Plan, watch);
        Doubt.ThrowIfAny(unseen.Take(1), static text => new InvalidOperationException(text));
    }

    /// <summary>Adds a warning to the timeline, and shows it on the console.</summary>
    public void Warn(string text)
    {
        Events.Append(new Note($"warning: {text}"));
        (Host.WarnOnce ?? ConsoleLine.WriteAlways)($"[{Name}] warning: {text}");
    }

    /// <summary>Returns whether containers or drivers are known to reach a server without passing its links.</summary>
    public bool IsReachedDirectly(Instance server) => SharedNetwork.IsAdvertisedToTests(server.Plan)
        || SharedNetwork.FindDirectCallers(Plan.Spec, Instances.Select(instance => instance.Plan), server.Plan).Count > 0;

    public LinkEndpoint AsLinkEndpoint(Instance instance)
    {
        var allocation = instance.Plan.Allocation;
        var observesTests = Plan.Spec.ObservesConnections || (Plan.Spec.ObservesClients && Plan.Spec.CanLinkClients(instance.Plan.Spec));
        var protocol = observesTests ? instance.Plan.Spec.CreateProtocol?.Invoke() : null;
        var targets = GetTargets(allocation.PeerPorts, isForTests: false).Concat(GetTargets(allocation.ClientPorts, isForTests: true));
        return new LinkEndpoint(instance.Name, [.. targets], () => instance.LastProcess, () => instance.IsLaunching);

        IEnumerable<LinkTarget> GetTargets(IEnumerable<KeyValuePair<string, int>> linkPorts, bool isForTests) =>
            from port in linkPorts.Except(allocation.Ports)
            let address = instance.Plan.Upstream?.Address ?? new IPEndPoint(IPAddress.Loopback, allocation.GetPort(port.Key))
            select new LinkTarget(instance.Name, port.Value, address)
            {
                Upstream = instance.Plan.Upstream,
                IsForTests = isForTests,
                IsObserved = isForTests ? observesTests : Plan.Spec.ObservesConnections,
                Protocol = port.Key == allocation.Ports[0].Key ? protocol : null,
                Certificates = new LinkCertificates(instance.Directories.Data),
            };
    }

    /// <summary>Adds an instance that has not been started.</summary>
    public Instance Add(InstancePlan plan)
    {
        Secrets.AddFiles();
        return AddInstance(plan);
    }

    public void SetState(TopologyState state)
    {
        var from = State;
        State = state;
        Events.Append(new TopologyStateChanged(from.ToString(), state.ToString()));
    }

    public IReadOnlyList<string> DescribeLinkFaults() => [.. (Links?.Faults ?? []).Select(fault => fault.DescribeWithAge())];

    public void Dispose()
    {
        _logSubscription.Dispose();
        Requests.Dispose();
        Monitors.Dispose();
    }

    private Task WaitForFaultAsync(Condition condition, TimeSpan timeout, CancellationToken cancellationToken) =>
        Crashes.CancelOnCrashAsync(
            token => Waits.WaitAsync(condition, target: null, $"wait of topology '{Name}'", timeout, token), cancellationToken);

    private Instance AddInstance(InstancePlan plan)
    {
        var instance = new Instance(plan, Host, Services.InstanceServices);
        Instances.Add(instance);
        Events.Append(new InstancePlanned(instance.Endpoint?.Authority ?? "", instance.Directories.Root) { Instance = instance.Name });
        return instance;
    }

    private static string Describe(InstancePlan instance) =>
        instance.Spec.Container?.Image
        ?? (instance.Spec.IsLaunched ? Path.GetFileName(instance.Program) : $"{instance.Spec.Name} at {instance.Endpoint}");
}

/// <summary>What all topologies of a service container share.</summary>
internal sealed record TopologyServices(
    TopologyPlanner Planner, InstanceServices InstanceServices, TimeProvider Time, ILoggerFactory LoggerFactory, IServiceProvider Provider)
    : IDisposable
{
    private readonly Deadline _runDeadline =
        InstanceServices.IsDebugging ? Deadline.Never : Deadline.After(InstanceServices.Options.RunTimeout, Time);

    /// <summary>Has the containers of a topology that runs already; null when there are none.</summary>
    public IContainerLauncher? TakenOverContainers { get; init; }

    /// <summary>Sends the requests of conditions.</summary>
    public HttpClient Http { get; } = CreateProbeClient();

    public CrashOptions CrashOptions => InstanceServices.Options.Crashes;

    public LifecycleOptions LifecycleOptions => InstanceServices.Options.Lifecycle;

    public Deadlines CreateDeadlines() =>
        new(Time, InstanceServices.Options.EffectiveTimeoutMultiplier, _runDeadline, InstanceServices.IsDebugging);

    public void Dispose() => Http.Dispose();

    private static HttpClient CreateProbeClient()
    {
        // Without trace headers: a probe is not a request of a test.
        var handler = LoopbackHttp.CreateHandler();
        handler.ActivityHeadersPropagator = null;
        return LoopbackHttp.CreateClient(handler);
    }
}

/// <summary>The containers of one topology. Connects to an engine only if an instance runs in one.</summary>
/// <param name="topology">Name of the topology.</param>
/// <param name="services">Has the engine.</param>
/// <param name="running">Hands out the containers of a topology that runs already; null for others.</param>
internal sealed class TopologyContainers(string topology, IServiceProvider services, IContainerLauncher? running) : IAsyncDisposable
{
    private IContainerLauncher? _launcher = running;

    /// <summary>Starts containers.</summary>
    public IProcessLauncher Launcher => _launcher ?? throw new InvalidOperationException($"No container is prepared for topology '{topology}'.");

    /// <summary>Makes the images of the instances available.</summary>
    public async Task PrepareAsync(IEnumerable<InstancePlan> instances, Action<string> report, CancellationToken cancellationToken)
    {
        var containers = instances.Select(instance => instance.Spec.Container).OfType<ContainerSpec>().ToList();
        if (containers.Count > 0)
        {
            var engine = services.GetRequiredService<IContainerEngine>();
            await engine.EnsureImagesAsync(containers, report, cancellationToken).ConfigureAwait(false);
            _launcher ??= await engine.CreateLauncherAsync(topology).ConfigureAwait(false);
        }
    }

    /// <summary>Lets go of the containers, which keep running.</summary>
    /// <returns>What another process needs to take them over; null when there are none.</returns>
    public WarmContainers? Detach() => _launcher?.Detach();

    /// <summary>Deletes the containers.</summary>
    public ValueTask DisposeAsync() => _launcher?.DisposeAsync() ?? ValueTask.CompletedTask;
}

/// <summary>The instances of a topology. Enumerating it returns a snapshot.</summary>
internal sealed class InstanceList : IReadOnlyList<Instance>
{
    private ImmutableList<Instance> _instances = [];

    public int Count => _instances.Count;

    public Instance this[int index] => _instances[index];

    public IEnumerator<Instance> GetEnumerator() => _instances.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public void Add(Instance instance) => ImmutableInterlocked.Update(ref _instances, all => all.Add(instance));

    public void Remove(Instance instance) => ImmutableInterlocked.Update(ref _instances, all => all.Remove(instance));
}
