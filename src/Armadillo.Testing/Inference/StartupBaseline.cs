using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Baselines;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Inference;

/// <summary>
/// Implements <see cref="TestOptions.BaselineAfterStartup"/>. What an application writes when a test starts it is captured, and stays only
/// if later tests share that very application. Any other startup is reset after its test. No data changes during a test, and a test that
/// would depend on an earlier one in another way is refused.
/// </summary>
[SuppressMessage("Usage", "CA2213", Justification = "A semaphore without a wait handle holds nothing that must be released.")]
internal sealed class StartupBaseline : IStartupPolicy, IStartupWatcher
{
    private readonly TopologyBaseline _baseline;
    private readonly IDisposable _watch;
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>The startups of the running test.</summary>
    private readonly List<Startup> _startups = [];

    /// <summary>Running applications whose startup has been reset, and how many requests each had received by then.</summary>
    private readonly Dictionary<ApplicationHost, int> _outdatedHosts = [];
    private volatile StartupOwner? _owner;

    /// <summary>The startup in progress.</summary>
    private Startup? _pending;

    /// <summary>The startup that is in the baseline.</summary>
    private Startup? _included;

    /// <summary>A shared application whose startup has been reset.</summary>
    private ApplicationHost? _outdatedSharedHost;

    /// <summary>Whether a reset has removed what an application wrote at its start.</summary>
    private bool _hasResetStartup;

    /// <summary>Whether a shared application had written nothing when its startup ended, and so may write later.</summary>
    private bool _mayHaveMissedStartup;

    public StartupBaseline(TopologyBaseline baseline)
    {
        _baseline = baseline;
        _watch = HostStartup.Watch(this);
    }

    public bool ComparesData => true;

    public string? Remedy => StartupAdvice.Replacement;

    public bool WatchesCaller => _owner is { } owner && owner.Test == ResourceOwner.Current?.Test;

    public bool IsFactoryCalling => CallStack.HasApplicationFactory;

    /// <summary>The startup in the baseline, if an earlier test has run it.</summary>
    private Startup? Inherited => _included is { } included && !_startups.Contains(included) ? included : null;

    public IStartupPolicy CopyFor(TopologyBaseline other) => new StartupBaseline(other);

    public void Dispose() => _watch.Dispose();

    public async Task SetOwnerAsync(StartupOwner? owner)
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        _owner = owner;
        _pending = null;
        _startups.Clear();
    }

    public void OnCapturing()
    {
        _included = null;
        _startups.Clear();
    }

    /// <summary>Removes the startup of a shared application that has stopped since the last test.</summary>
    /// <exception cref="InvalidOperationException">The next test would get wrong data.</exception>
    public async Task PrepareTestAsync(TimeSpan fastPathTimeout, CancellationToken cancellationToken)
    {
        if (_outdatedSharedHost is { IsAlive: true } outdated)
        {
            throw StartupAdvice.Refuse($"an earlier test changed the servers before it started {outdated.Name}, which the tests share");
        }

        if (_included is not { Host: { } host } included)
        {
            return;
        }

        if (host.IsAlive)
        {
            if (included.BackgroundWork.Exists(work => work.IsCompletedSuccessfully))
            {
                throw StartupAdvice.Refuse($"a background service of {host.Name} finished its work after the baseline was captured");
            }

            return;
        }

        var successors = _baseline.Topology.Activity.Hosts.Where(other => other.BuildTimestamp > host.BuildTimestamp);
        if (successors.Except(_outdatedHosts.Keys).FirstOrDefault(IsApplication) is { } successor)
        {
            throw StartupAdvice.Refuse($"{successor.Name} was started on the data of an application that has stopped since");
        }

        RemoveIncluded();
        var report = await _baseline.Reset.RunAsync(fastPathTimeout, cancellationToken).ConfigureAwait(false);
        if (report.FreshTopologyReason is { } reason)
        {
            throw StartupAdvice.Refuse($"the data of an earlier application cannot be removed from '{_baseline.Topology.Name}': {reason}");
        }
    }

    /// <summary>Prepares a reset that a test has asked for. An application that the test is still running keeps its startup.</summary>
    public async Task PrepareResetAsync()
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        if (_included is { Host.IsAlive: false } && Inherited is null)
        {
            RemoveIncluded();
        }
    }

    /// <summary>Decides which startup the reset after a test keeps.</summary>
    public async Task<Exception?> EndTestAsync(bool hasFailed)
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        var refusal = FindUseOfOutdatedHost();
        var search = _owner?.Search;
        if (Inherited is { Host: { } inherited } && search is not null && _startups.Exists(startup => IsApplication(startup.Host!))
            && inherited.IsAlive && !IsShared(inherited))
        {
            refusal ??= RefuseInherited(inherited);
        }

        if (hasFailed && _hasResetStartup && Inherited is null && !_startups.Exists(startup => IsApplication(startup.Host!)))
        {
            refusal ??= StartupAdvice.SuspectMissingStartup();
        }

        _mayHaveMissedStartup |= _startups.Exists(startup => startup is { HasWrittenNothing: true, Base: null } && IsShared(startup.Host!));
        if (hasFailed && _mayHaveMissedStartup)
        {
            refusal ??= StartupAdvice.SuspectLateStartup();
        }

        if (IncludedStartupEndsWithTest(search))
        {
            RemoveIncluded();
        }

        foreach (var startup in _startups.Where(HasLostData))
        {
            _outdatedHosts[startup.Host!] = startup.Host!.RequestCount;
            if (IsShared(startup.Host))
            {
                _outdatedSharedHost = startup.Host;
            }
        }

        _hasResetStartup |= _startups.Exists(startup => startup != _included && !startup.HasWrittenNothing);
        _startups.Clear();
        _pending = null;
        return refusal;
    }

    public async Task OnStartingAsync()
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        if (_owner is { } owner && _pending is null)
        {
            _pending = new Startup { Base = _included, BeganAtBaseline = await IsAtBaselineAsync(owner).ConfigureAwait(false) };
        }
    }

    public async Task OnBuiltAsync(ApplicationHost host)
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);

        // When two hosts start at once, nobody can tell whose writes are whose.
        var startup = _pending is { Host: null } ? _pending : new Startup();
        _pending = null;
        if (_owner is null || !_baseline.Topology.Activity.MayUse(host))
        {
            return;
        }

        if (Inherited is { Host: { } inherited } && IsApplication(host) && !IsShared(inherited))
        {
            throw HookBoundary.AsRefusal(RefuseInherited(inherited));
        }

        startup.Host = host;
        _startups.Add(startup);
        _pending = startup;
    }

    public async Task OnStartedAsync(ApplicationHost host)
    {
        using var turn = await _turn.EnterAsync(CancellationToken.None).ConfigureAwait(false);
        if (_owner is not { } owner || _pending is not { } startup || startup.Host != host)
        {
            return;
        }

        _pending = null;
        if (!startup.BeganAtBaseline)
        {
            return;
        }

        // A background service may still be migrating.
        var activity = _baseline.Topology.Activity;
        var wait = _included is null
            ? activity.WaitForBaselineAsync(owner.CancellationToken)
            : activity.WaitForStartupAsync(owner.CancellationToken);
        (await wait.ConfigureAwait(false)).ForEach(owner.Report);
        if (_included is not null)
        {
            startup.HasWrittenNothing = await IsAtBaselineAsync(owner).ConfigureAwait(false);
            return;
        }

        startup.BackgroundWork = [.. host.FindBackgroundWork()];
        if (await _baseline.AddStartupAsync(owner.CancellationToken).ConfigureAwait(false) is { } warnings)
        {
            _included = startup;
            warnings.ForEach(owner.Report);
        }
        else
        {
            startup.HasWrittenNothing = true;
        }
    }

    private static InvalidOperationException RefuseInherited(ApplicationHost host) =>
        StartupAdvice.Refuse($"the servers hold what {host.Name} wrote when an earlier test started it");

    private async Task<bool> IsAtBaselineAsync(StartupOwner owner) =>
        await _baseline.FindChangedServersAsync(owner.CancellationToken).ConfigureAwait(false) is [];

    private bool IncludedStartupEndsWithTest(ISharedApplications? search)
    {
        if (_included is not { Host: { } host })
        {
            return false;
        }

        // Without an adapter nothing shows what is shared, so an application counts as shared for as long as it runs.
        if (search is null)
        {
            return !host.IsAlive;
        }

        return Inherited is null && !IsShared(host);
    }

    /// <summary>Tells an application from a stub, which has nothing to do with the servers.</summary>
    private bool IsApplication(ApplicationHost host) => host.IsUnderTestServer || _baseline.Topology.Activity.IsConfiguredIn(host);

    private bool IsShared(ApplicationHost host) => host.IsAlive && _owner?.Search?.FindsInAssembly(host) is true;

    /// <summary>Returns whether an application outlives its test, while the data on which it has started does not.</summary>
    private bool HasLostData(Startup startup)
    {
        if (startup == _included || startup.Host is not { IsAlive: true } host)
        {
            return false;
        }

        if (startup.HasWrittenNothing && (startup.Base is null || startup.Base == _included))
        {
            return false;
        }

        return IsApplication(host) || (startup.BeganAtBaseline && !startup.HasWrittenNothing);
    }

    private InvalidOperationException? FindUseOfOutdatedHost()
    {
        InvalidOperationException? refusal = null;
        foreach (var (host, requestCount) in _outdatedHosts.ToList())
        {
            _outdatedHosts[host] = host.RequestCount;
            if (host.RequestCount > requestCount)
            {
                refusal = StartupAdvice.Refuse($"it uses {host.Name}, whose startup was reset after an earlier test");
            }

            if (!host.IsAlive)
            {
                _outdatedHosts.Remove(host);
            }
        }

        return refusal;
    }

    private void RemoveIncluded()
    {
        _included = null;
        _hasResetStartup = true;
        _baseline.RemoveStartup();
    }

    private sealed class Startup
    {
        /// <summary>Null until it has been built.</summary>
        public ApplicationHost? Host { get; set; }

        /// <summary>The startup that was in the baseline when this one began.</summary>
        public Startup? Base { get; init; }

        public bool BeganAtBaseline { get; init; }

        /// <summary>False also when that is unknown.</summary>
        public bool HasWrittenNothing { get; set; }

        /// <summary>The background services that were running at the capture. One that ends later was a part of the startup.</summary>
        public List<Task> BackgroundWork { get; set; } = [];
    }
}
