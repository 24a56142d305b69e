using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Baselines;

/// <summary>
/// Adds to the baseline what an application writes when a test starts it, for <see cref="TestOptions.BaselineAfterStartup"/>. The test must
/// have written nothing before. An application that differs gets the earlier baseline back.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore without a wait handle holds nothing that must be released.")]
internal sealed class StartupBaseline(TopologyBaseline baseline) : IStartupWatcher
{
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Hosts that have changed nothing and have no address of the topology in their configuration, such as stubs.</summary>
    private readonly List<ApplicationIdentity> _bystanders = [];
    private volatile StartupOwner? _owner;
    private KnownApplication? _known;
    private Startup? _startup;

    public bool WatchesCaller => _owner is { } owner && owner.Test == ResourceOwner.Current?.Test;

    /// <summary>Why the last startup is not in the baseline; null when it is, or there was none.</summary>
    public string? Obstacle { get; private set; }

    /// <summary>Lets another test, or code outside of tests, start applications. Null lets nobody.</summary>
    public async Task SetOwnerAsync(StartupOwner? owner)
    {
        using var turn = await TakeTurnAsync().ConfigureAwait(false);
        _owner = owner;
        OnReset();
    }

    public void OnReset() => (_startup, Obstacle) = (null, null);

    /// <summary>Notes that the baseline has been captured again, so that nothing in it is known to be of one application.</summary>
    public void Forget() => _known = null;

    public async Task OnStartingAsync()
    {
        using var turn = await TakeTurnAsync().ConfigureAwait(false);
        if (_owner is { Captures: true } owner && _startup is null && _known is not { IsRepeatable: true })
        {
            _startup = new Startup { BeganAtBaseline = await IsAtBaselineAsync(owner).ConfigureAwait(false) };
        }
    }

    public async Task OnBuiltAsync(ApplicationHost host, ApplicationIdentity identity)
    {
        using var turn = await TakeTurnAsync().ConfigureAwait(false);
        if (_startup is { Host: not null })
        {
            // Nobody can tell whose writes are whose.
            _startup.BeganAtBaseline = false;
            return;
        }

        var (startup, owner) = (_startup ?? new Startup(), _owner);
        _startup = null;
        if (owner is null || !baseline.Topology.Activity.MayUse(host) || _bystanders.Exists(other => IsEqual(other, identity)))
        {
            return;
        }

        if (_known?.Identity.FindDifference(identity, comparesServices: !_known.WritesBeforeBuild) is { } difference)
        {
            if (!await TryMakeRoomAsync(_known, host, difference, owner).ConfigureAwait(false))
            {
                return;
            }

            startup.BeganAtBaseline = true;
        }
        else if (_known is null && startup.BeganAtBaseline)
        {
            startup.WritesBeforeBuild = !await IsAtBaselineAsync(owner).ConfigureAwait(false);
        }

        _known?.AddHost(host, owner);
        (startup.Host, startup.Identity) = (host, identity);
        _startup = owner.Captures ? startup : null;
    }

    public async Task OnStartedAsync(ApplicationHost host)
    {
        using var turn = await TakeTurnAsync().ConfigureAwait(false);
        if (_owner is not { } owner || _startup is not { } startup || startup.Host != host)
        {
            return;
        }

        _startup = null;
        if (!startup.BeganAtBaseline)
        {
            Obstacle = _known is null ? $"the servers had changed before {host.Name} started" : null;
        }
        else if (_known is null)
        {
            await CaptureAsync(startup, host, owner).ConfigureAwait(false);
        }
        else
        {
            await UndoRepetitionAsync(_known, host, owner).ConfigureAwait(false);
        }
    }

    private static bool IsEqual(ApplicationIdentity one, ApplicationIdentity other) =>
        one.FindDifference(other, comparesServices: true) is null;

    private async Task<bool> IsAtBaselineAsync(StartupOwner owner) =>
        await baseline.FindChangedServersAsync(owner.CancellationToken).ConfigureAwait(false) is [];

    private async Task CaptureAsync(Startup startup, ApplicationHost host, StartupOwner owner)
    {
        // A hosted service may still be migrating.
        var lines = await baseline.Topology.Activity.WaitForBaselineAsync(owner.CancellationToken).ConfigureAwait(false);
        lines.ForEach(owner.Report);
        var warnings = await baseline.AddStartupAsync(owner.CancellationToken).ConfigureAwait(false);
        if (warnings is null && !baseline.Topology.Activity.IsConfiguredIn(host))
        {
            _bystanders.Add(startup.Identity!);
            return;
        }

        _known = new KnownApplication(startup.Identity!, startup.WritesBeforeBuild) { IsRepeatable = warnings is null ? true : null };
        _known.AddHost(host, owner);
        if (warnings is not null)
        {
            owner.Report($"the baseline now includes what {host.Name} wrote at its startup");
            warnings.ForEach(owner.Report);
        }
    }

    /// <summary>Seeds that each startup inserts would add up. One startup that changes nothing stands for all later ones.</summary>
    private async Task UndoRepetitionAsync(KnownApplication known, ApplicationHost host, StartupOwner owner)
    {
        var hasWritten = await UndoAsync(owner).ConfigureAwait(false);
        if (known.WritesLate is not false)
        {
            await baseline.Topology.Activity.WaitForStartupAsync(owner.CancellationToken).ConfigureAwait(false);
            var hasWrittenLate = await UndoAsync(owner).ConfigureAwait(false);

            // A background service that was faster than the end of this startup may be slower next time.
            known.WritesLate ??= hasWrittenLate || (hasWritten && host.HasBackgroundService);
            hasWritten |= hasWrittenLate;
        }

        known.IsRepeatable ??= !hasWritten;
        Obstacle = hasWritten ? $"{host.Name} writes again at each startup" : null;
    }

    /// <returns>Whether there was something to undo.</returns>
    private async Task<bool> UndoAsync(StartupOwner owner)
    {
        if (await IsAtBaselineAsync(owner).ConfigureAwait(false))
        {
            return false;
        }

        await baseline.TryUndoAsync(owner.FastPathTimeout, owner.CancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>Takes the known application out of the baseline.</summary>
    /// <returns>False when the new one goes on beside it.</returns>
    /// <exception cref="InvalidOperationException">The new one would get the schema of the other.</exception>
    private async Task<bool> TryMakeRoomAsync(KnownApplication known, ApplicationHost host, string difference, StartupOwner owner)
    {
        if (known.IsRunningFor(owner))
        {
            return false;
        }

        var hasSchema = baseline.HasStartup;
        if (!known.WritesBeforeBuild && await IsAtBaselineAsync(owner).ConfigureAwait(false))
        {
            _known = null;
            if (hasSchema)
            {
                var begin = Stopwatch.GetTimestamp();
                owner.Report($"slow reset: {host.Name} differs in {difference} from the application whose startup is in the baseline");
                await baseline.RemoveStartupAsync(owner.FastPathTimeout, owner.CancellationToken).ConfigureAwait(false);
                owner.OnApplicationChanged(Stopwatch.GetElapsedTime(begin));
            }

            return true;
        }

        if (!hasSchema || known.IsRunning || !baseline.Topology.Activity.IsConfiguredIn(host))
        {
            return false;
        }

        var cause = known.WritesBeforeBuild ? "it may have migrated before its host was built" : "the test has already changed the servers";
        throw new InvalidOperationException(
            $"{host.Name} differs in {difference} from the application whose startup is in the baseline of '{baseline.Topology.Name}', "
            + $"and it is too late to remove that, because {cause}. "
            + $"Give it a fixture of its own, or do not set {nameof(TestOptions.BaselineAfterStartup)}.");
    }

    private async Task<IDisposable> TakeTurnAsync()
    {
        await _turn.WaitAsync().ConfigureAwait(false);
        return new Disposal(() => _turn.Release());
    }

    /// <summary>A startup in progress.</summary>
    private sealed class Startup
    {
        public bool BeganAtBaseline { get; set; }

        public bool WritesBeforeBuild { get; set; }

        public ApplicationHost? Host { get; set; }

        public ApplicationIdentity? Identity { get; set; }
    }

    /// <summary>The application whose startup is in the baseline.</summary>
    private sealed record KnownApplication(ApplicationIdentity Identity, bool WritesBeforeBuild)
    {
        private readonly List<(ApplicationHost Host, StartupOwner Owner)> _hosts = [];

        /// <summary>Whether another startup changes nothing; null until one has shown it.</summary>
        public bool? IsRepeatable { get; set; }

        /// <summary>Whether another startup goes on writing after its hosted services have started; null until one has shown it.</summary>
        public bool? WritesLate { get; set; }

        public bool IsRunning => _hosts.Exists(entry => entry.Host.IsAlive);

        public bool IsRunningFor(StartupOwner owner) => _hosts.Exists(entry => entry.Host.IsAlive && entry.Owner == owner);

        public void AddHost(ApplicationHost host, StartupOwner owner)
        {
            _hosts.RemoveAll(entry => !entry.Host.IsAlive);
            _hosts.Add((host, owner));
        }
    }
}
