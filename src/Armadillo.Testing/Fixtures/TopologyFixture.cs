using Armadillo.Testing.Adapters;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Configuration;
using Armadillo.Testing.Fixtures;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Logs;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing;

/// <summary>
/// A fixture that runs a topology, for every test framework. An empty subclass is a complete fixture for a spec such as <c>ClusterSpec</c>. The
/// topology is started before the first test that needs it, at the latest when it is first used, and stopped when the fixture is disposed.
/// </summary>
/// <typeparam name="TSpec">The spec.</typeparam>
[FingerprintIgnore]
public abstract partial class TopologyFixture<TSpec> : ITopologyFixture, IAsyncDisposable, IDisposable
    where TSpec : ITopologySpec, new()
{
    private static readonly AsyncLocal<object?> _startingFixture = new();
    private readonly Dictionary<Action<string>, IDisposable> _forwards = [];
    private readonly Lock _lock = new();
    private AssemblyRun? _assemblyRun;
    private TestBed? _testBed;
    private SharedTestBeds? _sharedTestBeds;
    private Task? _start;
    private bool _stopped;
    private ITopologySpec? _initialSpec;
    private bool _isInitialSpecUnused;
    private ResourceOwner _setUp = ResourceOwner.ForSetUp();

    /// <summary>Whether code has asked for the servers themselves, and not only for isolated resources on them.</summary>
    private volatile bool _areServersUsed;

    /// <summary>Creates the fixture; the test framework does that. The first test that needs it starts its topology.</summary>
    protected TopologyFixture()
    {
        ThreadPoolMinimum.Raise();
        Hosts.ApplicationHosts.Observe();
        RegisterWith(AssemblyRun.Current);
    }

    /// <summary>
    /// The spec of a fixture that you create yourself, as in <c>new PostgresFixture { InitialSpec = new() { User = "clerk" } }</c>.
    /// Configured settings apply to what it leaves out. Default: the configured spec.
    /// </summary>
    public TSpec InitialSpec
    {
        init => (_initialSpec, _isInitialSpecUnused) = (value, true);
    }

    /// <summary>The running topology: instances, events, crashes, directory. After a crash another one may take its place.</summary>
    /// <exception cref="TopologyStartException">The start failed; nothing runs, the logs are kept.</exception>
    public Topology Topology
    {
        get
        {
            _areServersUsed = true;
            return TestBed.Topology;
        }
    }

    /// <summary>The service container of the topology.</summary>
    /// <exception cref="TopologyStartException">The start failed; nothing runs, the logs are kept.</exception>
    public IServiceProvider Services => TestBed.Services;

    TestBed? ITopologyFixture.TestBed => _testBed;

    bool ITopologyFixture.NeedsTurn => NeedsTurn;

    private bool NeedsTurn => (_areServersUsed || !TSpec.SharesEqualServers) && _start is { IsCompletedSuccessfully: true }
        && _testBed is { } testBed && testBed.Services.GetRequiredService<BaselineStore>().Resets(testBed.Topology.Plan.Spec);

    private bool CreatesData => ((Func<CancellationToken, Task>)OnStartedAsync).Method.DeclaringType != typeof(TopologyFixture<TSpec>);

    private TestBed TestBed
    {
        get
        {
            if (_testBed is null && _startingFixture.Value == this)
            {
                throw new InvalidOperationException($"{GetType().Name} is starting; its topology is available in {nameof(OnStartedAsync)} and in tests.");
            }

            if (_startingFixture.Value != this && _start is not { IsCompletedSuccessfully: true })
            {
                // Without the assembly attribute the first use starts the fixture, and another test may be doing that. It runs on the thread pool, where no
                // synchronization context of a test framework can block the start.
                _needsOwnServers |= _start is null && _areServersUsed && LateTurns.Find(_assemblyRun ?? AssemblyRun.Current) is null;
                Task.Run(EnsureStartedAsync).GetAwaiter().GetResult();
            }

            if (ResourceOwner.Current is null or { IsSettingUp: true })
            {
                Volatile.Read(ref _setUp).Enter();
            }

            if (LateTurns.Find(_assemblyRun) is { } turns && _startingFixture.Value != this && NeedsTurn && _testBed is { } testBed)
            {
                EndSetUp();
                turns.Take(testBed);
            }

            return _testBed ?? throw CreateDisposedException();
        }
    }

    /// <summary>A server as the type of its kit, for example <c>Get&lt;PostgresServer&gt;()</c>.</summary>
    /// <typeparam name="TServer">The kit's type.</typeparam>
    /// <param name="name">Name of the server. Default: the only one of this kind.</param>
    /// <exception cref="InvalidOperationException">There is none, or more than one; the message names them.</exception>
    /// <exception cref="KeyNotFoundException">No server of this kind has the name.</exception>
    public TServer GetServer<TServer>(string? name = null)
        where TServer : class
    {
        _areServersUsed = true;
        var servers = Services.GetService<KitServers<TServer>>() ?? throw new InvalidOperationException($"No server of {GetType().Name} is a {typeof(TServer).Name}.");
        return name is null ? servers.Only : servers[name];
    }

    /// <summary>Also writes the topology's events and important log lines to another output, until the result is disposed.</summary>
    /// <param name="writeLine">For example <c>output.WriteLine</c> of the running test.</param>
    public IDisposable ForwardTo(Action<string> writeLine)
    {
        ArgumentNullException.ThrowIfNull(writeLine);
        var writer = new ProgressWriter(new TestOutputWriter(writeLine).Write);
        lock (_lock)
        {
            // xUnit v2 has one output for all tests of a class: a second forward would write each line twice.
            if (_forwards.Remove(writeLine, out var previous))
            {
                previous.Dispose();
            }

            _forwards[writeLine] = writer;
        }

        TestBed.Reports.Forward(writer, TestBed.Topology);
        return writer;
    }

    /// <summary>Stops the topology, or releases it when fixtures share it.</summary>
    public async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        try
        {
            await StopAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            // xUnit reports the type of an exception that a fixture throws when it is disposed, but not the message.
            ConsoleLine.Write(e.Message);
            throw;
        }
    }

    /// <summary>Stops the topology, for test frameworks without asynchronous disposal.</summary>
    public void Dispose()
    {
        GC.SuppressFinalize(this);
        Task.Run(() => DisposeAsync().AsTask()).GetAwaiter().GetResult();
    }

    Task ITopologyFixture.StartAsync() => EnsureStartedAsync();

    Task ITopologyFixture.StopAsync() => StopAsync();

    void ITopologyFixture.EndSetUp() => EndSetUp();

    object? ITopologyFixture.FindConstructorArgument(Type type) => FindConstructorArgument(type);

    /// <summary>Override to change the spec. It comes with all configured values. Default: unchanged.</summary>
    protected virtual TSpec Configure(TSpec spec) => spec;

    /// <summary>Override to change options or to add services. Default: nothing.</summary>
    protected virtual void ConfigureServices(IServiceCollection services)
    {
    }

    /// <summary>Creates the spec that <see cref="Configure"/> gets. For fixtures of kits.</summary>
    protected virtual TSpec CreateSpec(IServiceProvider services)
    {
        _isInitialSpecUnused = false;
        return _initialSpec is null ? services.GetConfiguredSpec<TSpec>() : (TSpec)SystemSettings.ApplyToServer(services, _initialSpec);
    }

    /// <summary>Adds what a kit's fixture needs, before <see cref="ConfigureServices"/>.</summary>
    protected virtual void ConfigureKitServices(IServiceCollection services)
    {
    }

    /// <summary>
    /// Override to create what all tests of the fixture use. Called once for each topology, also for a new
    /// one after a crash. Equal fixtures that share the topology get the values that it assigns to fields and properties. Default: nothing.
    /// </summary>
    protected virtual Task OnStartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Returns what a test class may ask for besides those in <see cref="Services"/>; <see langword="null"/> when there is nothing of this type.</summary>
    protected virtual object? FindConstructorArgument(Type type) => type == typeof(Topology) ? Topology
        : Services.GetServices<IKitServers>().FirstOrDefault(servers => servers.ServerType == type)?.OnlyServer;

    private void EndSetUp() => Interlocked.Exchange(ref _setUp, ResourceOwner.ForSetUp()).End();

    private async Task CreateDataAsync(CancellationToken cancellationToken)
    {
        ResourceOwner.ForFixture().Enter();
        await OnStartedAsync(cancellationToken).ConfigureAwait(false);
    }

    private void RegisterWith(AssemblyRun? assemblyRun)
    {
        if (_assemblyRun is null && assemblyRun is not null)
        {
            _assemblyRun = assemblyRun;
            assemblyRun.Add(this);
        }
    }

    private ObjectDisposedException CreateDisposedException() =>
        new(GetType().Name, $"{GetType().Name} was disposed; its topology is stopped.");

    private Task EnsureStartedAsync()
    {
        lock (_lock)
        {
            // Static fields and test data sources may create fixtures before the run begins.
            RegisterWith(AssemblyRun.Current);
            return _start ??= _stopped ? Task.CompletedTask : Task.Run(StartCoreAsync);
        }
    }

    private async Task StartCoreAsync()
    {
        _startingFixture.Value = this;
        var writeProgress = _assemblyRun?.WriteProgress ?? (static _ => { });
        var candidate = CreateCandidate(writeProgress, out var identity);
        if (_assemblyRun is null)
        {
            AssemblyAttributeCheck.ThrowIfAttributeRequired(AssemblyAttributeCheck.FindTestAssemblies(), candidate.Options);
            if (AssemblyAttributeCheck.DescribeIneffectiveOption(candidate.Options) is { } problem)
            {
                ConsoleLine.Write($"[{GetType().Name}] {problem}");
            }
        }

        // What a class creates may depend on its constructor or on what it overrides, so each class creates its own.
        var dataKey = CreatesData ? GetType() : typeof(TopologyFixture<TSpec>);
        if (_assemblyRun is not null && identity is not null)
        {
            // Only when the kind of server or an option asks for it.
            _sharedTestBeds = _assemblyRun.SharedTestBeds;
            _testBed = await _sharedTestBeds.LeaseAsync(candidate, identity, writeProgress, CancellationToken.None).ConfigureAwait(false);
        }
        else
        {
            try
            {
                await candidate.StartAsync(CancellationToken.None).ConfigureAwait(false);
            }
            catch
            {
                await ((IAsyncDisposable)candidate.Services).DisposeAsync().ConfigureAwait(false);
                throw;
            }

            _testBed = candidate;
        }

        try
        {
            await _testBed.CreateDataAsync(this, dataKey, CreateDataAsync, CancellationToken.None).ConfigureAwait(false);
        }
        catch
        {
            _testBed.Topology.Workspace.Keep($"{GetType().Name}.{nameof(OnStartedAsync)} failed");
            await Task.WhenAny(ReleaseAsync()).ConfigureAwait(false);
            throw;
        }
    }

    /// <param name="writeProgress">Shows the start.</param>
    /// <param name="identity">Decides with whom the fixture shares a topology; null when it has one of its own.</param>
    private TestBed CreateCandidate(Action<string> writeProgress, out FixtureIdentity? identity)
    {
        var collection = new ServiceCollection().AddArmadillo();
        TSpec.AddConfigurationSections(collection);
        new TSpec().AddServices(collection);
        if (_assemblyRun is not null && TSpec.SharesEqualServers && !_needsOwnServers)
        {
            // Inserted first, so that configuration and code can override it.
            collection.Insert(0, ServiceDescriptor.Singleton<IConfigureOptions<TestOptions>>(new ConfigureOptions<TestOptions>(static options => options.Sharing = TopologySharing.EqualSpecs)));
        }

        var defaultServices = collection.ToList();
        if (GetType().IsDefined(typeof(AllowLinkFaultsAttribute), inherit: true))
        {
            collection.Configure<ArmadilloOptions>(static options => options.Lifecycle.AllowLinkFaults = true);
        }

        if (GetType().IsDefined(typeof(ObserveConnectionsAttribute), inherit: true))
        {
            collection.Configure<ArmadilloOptions>(static options =>
                (options.Lifecycle.AllowLinkFaults, options.Lifecycle.ObservesConnections) = (true, true));
        }

        if (GetType().IsDefined(typeof(AllowDiskFaultsAttribute), inherit: true))
        {
            collection.Configure<ArmadilloOptions>(static options => options.Lifecycle.AllowDiskFaults = true);
        }

        ConfigureKitServices(collection);
        ConfigureServices(collection);
        var registrations = new ServiceRegistrations(defaultServices, [.. collection]);
        if (_assemblyRun is not null && collection.All(service => service.ServiceType != typeof(ILoggerProvider))
            && collection.Last(service => service.ServiceType == typeof(ILoggerFactory)).ImplementationType == typeof(LoggerFactory))
        {
            // Fixtures use the logger factory of the assembly, unless they have their own.
            collection.Replace(ServiceDescriptor.Singleton(_assemblyRun.LoggerFactory));
        }

        var services = collection.BuildServiceProvider();
        try
        {
            var reports = new TestBedReports(services.GetRequiredService<IOptions<TestOptions>>().Value, writeProgress, _assemblyRun?.CiReport);
            var candidate = new TestBed(GetType(), services, Configure(CreateSpec(services)), _assemblyRun?.Admission, reports);
            if (_isInitialSpecUnused)
            {
                throw new InvalidOperationException(
                    $"{nameof(InitialSpec)} has no effect on {GetType().Name}, which creates its own. Override {nameof(Configure)}.");
            }

            var isShared = _assemblyRun is not null && candidate.Options.Sharing == TopologySharing.EqualSpecs;
            identity = isShared ? new FixtureIdentity(this, candidate, registrations, CreatesData, IsReset) : null;
            return candidate;

            bool IsReset() => services.GetRequiredService<BaselineStore>().Resets(candidate.Spec.ToTopologySpec());
        }
        catch
        {
            services.Dispose();
            throw;
        }
    }

    private async Task StopAsync()
    {
        Task? start;
        lock (_lock)
        {
            _stopped = true;
            start = _start;
        }

        _assemblyRun?.Remove(this);
        if (start is not null)
        {
            await Task.WhenAny(start).ConfigureAwait(false);
            await ReleaseAsync().ConfigureAwait(false);
        }
    }

    private async Task ReleaseAsync()
    {
        if (Interlocked.Exchange(ref _testBed, null) is not { } testBed)
        {
            return;
        }

        if (LateTurns.Find(_assemblyRun) is { } turns)
        {
            // The test disposes the fixture. Only a shared topology has a next test that needs the reset.
            testBed.DiffersFromSpec |= _sharedTestBeds is null;
            await turns.ReturnAsync(testBed).ConfigureAwait(false);
        }

        testBed.Release(this);
        await (_sharedTestBeds?.ReturnAsync(testBed) ?? testBed.DisposeAsync().AsTask()).ConfigureAwait(false);
    }
}
