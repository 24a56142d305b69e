using System.Globalization;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Idle;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Armadillo.Testing.Topologies;

/// <summary>Finds everything that shows the activity of a topology, its applications included, and waits until it is idle.</summary>
internal sealed class TopologyActivity(Topology topology)
{
    private readonly IdleWatch _watch = new();

    /// <summary>Whether a start was not over in time. The servers of such a system are not watched again after each restart.</summary>
    private bool _isNeverIdle;

    /// <summary>The probes of the kits. Null unless a fixture runs the topology, because the kits' servers belong to it.</summary>
    public IEnumerable<KitProbes>? Kits { get; set; }

    /// <summary>Stands for the topology in execution contexts and hosts, which must not keep a stopped one in memory.</summary>
    public object Key { get; } = new();

    /// <summary>The applications in the test process that have got an address of the topology.</summary>
    public IEnumerable<ApplicationHost> Hosts => ApplicationHosts.Alive.Where(Uses);

    public RestartableServices HostedServices { get; } = new();

    private TestOptions Options => topology.Parts.Services.Provider.GetRequiredService<IOptions<TestOptions>>().Value;

    /// <summary>Returns whether a kit watches an instance.</summary>
    public bool IsKitServer(Instance instance) => (Kits ?? []).Any(kit => kit.GetInstances().Contains(instance));

    /// <summary>Waits for a test.</summary>
    /// <param name="timeout">Null for the option IdleTimeout; multiplied by the option TimeoutMultiplier.</param>
    /// <param name="moreSources">Watched besides the servers and applications, and disposed afterwards.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="WaitTimeoutException">Something kept moving.</exception>
    public async Task WaitAsync(TimeSpan? timeout, IReadOnlyList<WatchedProbe> moreSources, CancellationToken cancellationToken)
    {
        var servers = CreateServerSources();
        if (servers.Count + moreSources.Count == 0)
        {
            var cause = Kits is null ? "no fixture runs it" : "no kit watches any of its servers";
            throw new InvalidOperationException(
                $"Nothing shows whether '{topology.Name}' is idle, because {cause}. Wait for the result with WaitForAsync instead.");
        }

        var limit = timeout ?? Options.IdleTimeout;
        var request = CreateRequest([.. servers, .. moreSources], topology.Parts.Deadlines.Within(limit));
        var result = await RunAsync(request, cancellationToken).ConfigureAwait(false);
        if (!result.IsIdle)
        {
            var seconds = topology.Parts.Deadlines.Scale(limit).TotalSeconds.ToString("0.#", CultureInfo.InvariantCulture);
            var moves = Describe(result.Moves);
            throw new WaitTimeoutException(
                $"'{topology.Name}' did not become idle within {seconds} s. Still moving: {moves}. "
                + "If that is housekeeping, add its table, queue or key to ExcludeFromReset in the server's spec. "
                + $"If it is slow work or the machine is busy, allow more time with Tests:{nameof(TestOptions.IdleTimeout)}.",
                new Observation("the system is idle", IsMet: false, moves));
        }
    }

    /// <summary>Waits for applications to finish their start. Without any application or client, it returns at once.</summary>
    /// <returns>What the output of the test should say.</returns>
    public Task<List<string>> WaitForStartupAsync(CancellationToken cancellationToken) =>
        WaitForStartupAsync(Options.QuietPeriod, loadFactor: 1, cancellationToken);

    /// <summary>Waits before the baseline is captured. What an application creates after that is lost at the first reset.</summary>
    /// <returns>What the output of the test should say.</returns>
    public Task<List<string>> WaitForBaselineAsync(CancellationToken cancellationToken)
    {
        // On an overloaded machine, one second of computing can take ten, and must not be mistaken for a start that never ends.
        var loadFactor = MachineLoad.ReadFactor();

        // A host in the test process also waits for the locks, the compiler and the thread pool that it shares with other tests. That
        // looks like silence, and lasts longer under load, too.
        var quietPeriod = Hosts.Any() ? Options.QuietPeriod * loadFactor : Options.QuietPeriod;
        return WaitForStartupAsync(quietPeriod, loadFactor, cancellationToken);
    }

    private async Task<List<string>> WaitForStartupAsync(TimeSpan quietPeriod, double loadFactor, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(topology.Parts.Deadlines.Scale(Options.IdleTimeout) * loadFactor, TimeProvider.System);
        var request = CreateRequest(_isNeverIdle ? [] : CreateServerSources(), deadline) with
        {
            NeedsClients = true,
            QuietPeriod = quietPeriod,
            LoadFactor = loadFactor,
        };
        var result = await RunAsync(request, cancellationToken).ConfigureAwait(false);
        var lines = new List<string>();
        if (result.NewHeartbeats.Count > 0)
        {
            lines.Add($"counts as a heartbeat, which no wait for an idle system sees: {Describe(result.NewHeartbeats)}");
        }

        if (!result.IsIdle)
        {
            _isNeverIdle = true;
            lines.Add($"the applications may not have finished their start, because the system is not idle: {Describe(result.Moves)}. "
                + $"Add housekeeping to ExcludeFromReset, or raise Tests:{nameof(TestOptions.IdleTimeout)} for a long start");
        }

        return lines;
    }

    private List<WatchedProbe> CreateServerSources() => [.. (Kits ?? []).SelectMany(kit => kit.Create())];

    private IdleRequest CreateRequest(List<WatchedProbe> sources, Deadline deadline)
    {
        foreach (var instance in topology.Instances)
        {
            if (!IsKitServer(instance) && Dependents.IsApplication(topology, instance))
            {
                sources.Add(new WatchedProbe(instance.Name, instance, new ProcessProbe(instance)));
            }
        }

        // A host of which nothing is known may have got its address in any way.
        var hosts = new HostProbe(() => ApplicationHosts.Alive.Where(host => !host.HasKnownTopology || Uses(host)));
        sources.Add(new WatchedProbe("the test process", Instance: null, hosts));
        return new IdleRequest(sources, Options.QuietPeriod, deadline);
    }

    private async Task<IdleResult> RunAsync(IdleRequest request, CancellationToken cancellationToken)
    {
        var result = await topology.Parts.Crashes.CancelOnCrashAsync(token => _watch.WaitAsync(request, token), cancellationToken)
            .ConfigureAwait(false);
        if (result.NewHeartbeats.Count > 0)
        {
            topology.Events.Append(new Note($"counts as a heartbeat from now on: {Describe(result.NewHeartbeats)}"));
        }

        return result;
    }

    private bool Uses(ApplicationHost host) =>
        host.Uses(Key, topology.Instances.SelectMany(instance => instance.Plan.Allocation.ClientPorts).Select(port => port.Value));

    private string Describe(IEnumerable<string> moves) => topology.HideSecrets(string.Join("; ", moves));
}
