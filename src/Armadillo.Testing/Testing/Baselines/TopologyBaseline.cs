using System.Diagnostics;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Hosts;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Workspaces;

namespace Armadillo.Testing.Baselines;

/// <summary>
/// The baselines of all servers of one topology, and the reset to them: the fast path of each kit where it suffices, else its slow path
/// with a restart of the dependent applications, else a fresh topology.
/// </summary>
/// <remarks>
/// The fast path is repeated after each restart, because applications write at startup. A fixture's <c>StartAsync</c> captures a
/// provisional baseline. An adapter replaces it at the first test, because an application may have started in between.
/// </remarks>
/// <param name="topology">The topology.</param>
/// <param name="servers">The servers that are reset.</param>
/// <param name="options">The options.</param>
/// <param name="createKitBaselines">Creates another baseline for each server of a kit.</param>
internal sealed class TopologyBaseline(
    Topology topology, IReadOnlyList<ServerBaseline> servers, TestOptions options, Func<List<ServerBaseline>> createKitBaselines)
{
    private readonly Dictionary<ServerBaseline, BaselineDump> _dumps = [];
    private readonly HashSet<ServerBaseline> _captured = [];

    /// <summary>The launch of each server that its applications are connected to.</summary>
    private readonly Dictionary<Instance, object?> _runs = [];

    /// <summary>The servers whose next reset must be slow, and why.</summary>
    private readonly Dictionary<Instance, string> _slowReasons = [];

    /// <summary>The baselines without the startup of an application, and the servers that it has changed; null for no startup.</summary>
    private (List<ServerBaseline> Baselines, List<Instance> Changed)? _beforeStartup;
    private int _generation;
    private long _lastResetTimestamp;
    private long _testTimestamp;

    public Topology Topology => topology;

    public IReadOnlyList<ServerBaseline> Servers => servers;

    /// <summary>The report of the reset after the last test; null before it.</summary>
    public ResetReport? LastReport { get; private set; }

    /// <summary>What a slow reset may have taken from an application that kept running; null before such a reset.</summary>
    public string? ApplicationWarning { get; private set; }

    /// <summary>Whether there is nothing to do after a test.</summary>
    public bool IsEmpty => servers.Count == 0 && HostedServices.IsEmpty
        && !topology.Instances.Any(instance => instance.Plan.Spec.RestartAfterEachTest);

    /// <summary>
    /// Whether it was captured when a fixture was started, only in case code asks for a reset. Applications may have started since, so the
    /// first test replaces it.
    /// </summary>
    public bool IsProvisional { get; set; }

    /// <summary>Whether there is something to return to.</summary>
    public bool HasBeenCaptured { get; private set; }

    /// <summary>Whether the fixture has run an application for it, before the capture.</summary>
    public bool HasApplication { get; set; }

    /// <summary>Why it may lack what a test expects from the startup of an application; null when there is no such reason.</summary>
    public string? StartupWarning
    {
        get => field ?? (Startup is null ? null : $"a test finds no schema before it starts its application. {StartupAdvice.Replacement}");
        set;
    }

    /// <summary>Null unless the options ask for it. The application of the fixture takes precedence.</summary>
    public StartupBaseline? Startup => WatchesStartups ? field ??= new StartupBaseline(this) : null;

    /// <summary>A server that others run keeps its baseline in itself, and has room for only one.</summary>
    public bool CanAddStartup => KitServers.Any() && KitServers.All(server => server.Instance.Plan.Spec.IsLaunched);

    /// <summary>Whether it was captured once, before any code outside of the fixture had the servers.</summary>
    public bool HasOnlyFixtureData { get; set; }

    private bool WatchesStartups => options.BaselineAfterStartup && !HasApplication && CanAddStartup;

    /// <summary>Whether it can tell if the servers have changed. For some kits that takes a dump at each capture.</summary>
    private bool DetectsChanges => CanAddStartup && (options.BaselineAfterStartup || HasApplication);

    private IEnumerable<ServerBaseline> KitServers => servers.Where(server => server is not (DataDirectoryBaseline or CallbackBaseline));

    private RestartableServices HostedServices => topology.Activity.HostedServices;

    private IEnumerable<ServerBaseline> Captured => servers.Where(_captured.Contains);

    /// <summary>Returns the instances that the reset starts when a test has left them stopped, because they need the data first.</summary>
    public IReadOnlyList<Instance> GetApplications()
    {
        List<Instance> instances = [.. Captured.Select(server => server.Instance)];
        return [.. Dependents.Find(topology, instances).Except(instances)];
    }

    /// <summary>Lets the next <see cref="CaptureAsync"/> capture all servers again.</summary>
    public void Discard()
    {
        _captured.Clear();
        (IsProvisional, HasBeenCaptured, HasOnlyFixtureData) = (false, false, false);
    }

    /// <summary>Captures the baselines that are missing or outdated. A server that the fixture has stopped has none.</summary>
    /// <returns>What the output of the test should say.</returns>
    public async Task<List<string>> CaptureAsync(CancellationToken cancellationToken)
    {
        (LastReport, _testTimestamp) = (null, Stopwatch.GetTimestamp());
        var missing = servers
            .Where(server => server.Instance.State == InstanceState.Running && (!_captured.Contains(server) || server.IsOutdated))
            .ToList();

        // A capture that is cancelled or fails leaves half a baseline, so the next test must repeat it.
        _captured.ExceptWith(missing);
        var lines = new List<string>();
        if (missing.Count > 0)
        {
            HasOnlyFixtureData = false;
            Delete(_beforeStartup?.Baselines ?? []);
            _beforeStartup = null;
            Startup?.Forget();
            lines.AddRange(await topology.Activity.WaitForBaselineAsync(cancellationToken).ConfigureAwait(false));
        }

        missing.ForEach(server => server.BeginCapture());
        await CaptureDirectoriesAsync([.. missing.OfType<DataDirectoryBaseline>()], cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(missing.Where(server => server is not DataDirectoryBaseline)
            .Select(server => server.CaptureAsync(cancellationToken))).ConfigureAwait(false);
        foreach (var server in missing)
        {
            _slowReasons.Remove(server.Instance);
            await KeepDumpAsync(server, cancellationToken).ConfigureAwait(false);
            lines.AddRange(server.TakeWarnings().Select(warning => $"{server.Instance.Name}: {warning}"));
            _captured.Add(server);
        }

        NoteRuns();
        HasBeenCaptured = true;
        return lines;
    }

    /// <summary>Returns the servers of kits that differ from the baseline; null when that cannot be found out.</summary>
    public async Task<List<Instance>?> FindChangedServersAsync(CancellationToken cancellationToken)
    {
        if (KitServers.Any(server => !_captured.Contains(server) || server.Instance.State != InstanceState.Running))
        {
            return null;
        }

        try
        {
            return await CompareAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not InstanceCrashedException && !cancellationToken.IsCancellationRequested)
        {
            // The test may have broken a server on purpose.
            return null;
        }
    }

    /// <summary>Returns whether a new capture would provably have the same result.</summary>
    public async Task<bool> IsUntouchedAsync(CancellationToken cancellationToken) =>
        DetectsChanges && KitServers.Count() == servers.Count && !topology.Activity.Hosts.Any()
        && await FindChangedServersAsync(cancellationToken).ConfigureAwait(false) is [];

    /// <summary>Makes the present state the baseline, and keeps the earlier one for <see cref="RemoveStartup"/>.</summary>
    /// <returns>What the output of the test should say; null when nothing has changed.</returns>
    public async Task<List<string>?> AddStartupAsync(CancellationToken cancellationToken)
    {
        var changed = await CompareAsync(cancellationToken).ConfigureAwait(false);
        if (changed.Count == 0)
        {
            return null;
        }

        var added = createKitBaselines();
        _generation++;
        foreach (var server in added)
        {
            server.Generation = _generation;
            server.BeginCapture();
        }

        await Task.WhenAll(added.Select(server => server.CaptureAsync(cancellationToken))).ConfigureAwait(false);
        foreach (var server in added)
        {
            await KeepDumpAsync(server, cancellationToken).ConfigureAwait(false);
        }

        _captured.UnionWith(added);
        _beforeStartup = (ReplaceKitServers(added), changed);
        return [.. added.SelectMany(server => server.TakeWarnings().Select(warning => $"{server.Instance.Name}: {warning}"))];
    }

    /// <summary>Saves the present data of the kits' servers. The baseline stays as it is.</summary>
    /// <param name="timeout">The limit for the capture, and for each restore.</param>
    /// <returns>Null when the servers have room for only one baseline, or no kit knows them.</returns>
    public async Task<Checkpoint?> TryCaptureCheckpointAsync(TimeSpan timeout)
    {
        if (!CanAddStartup)
        {
            return null;
        }

        // A kit that returns the same object again would lose its baseline.
        var added = createKitBaselines();
        if (added.Exists(servers.Contains))
        {
            return null;
        }

        var generation = Interlocked.Increment(ref _generation);
        foreach (var server in added)
        {
            (server.Generation, server.HasOnlyFastPath) = (generation, true);
            server.BeginCapture();
        }

        using var limit = Deadline.After(timeout, topology.Parts.Services.Time).CreateTokenSource(CancellationToken.None);
        await Task.WhenAll(added.Select(server => server.CaptureAsync(limit.Token))).ConfigureAwait(false);
        return new Checkpoint(topology, added, timeout);
    }

    /// <summary>Lets the next reset return to the baseline that there was before <see cref="AddStartupAsync"/>.</summary>
    public void RemoveStartup()
    {
        var (baselines, changed) = _beforeStartup!.Value;
        _beforeStartup = null;
        Delete(ReplaceKitServers(baselines));
        changed.ForEach(instance => _slowReasons[instance] = "an application that a test has started wrote to it at startup");
    }

    /// <summary>Returns to the baseline when no test has left the servers to be reset.</summary>
    /// <exception cref="InvalidOperationException">Only fresh servers could do that.</exception>
    public async Task ResetBeforeTestAsync(TimeSpan fastPathTimeout, CancellationToken cancellationToken)
    {
        var running = topology.Instances.Where(instance => instance.State == InstanceState.Running).ToList();
        if ((await ResetAsync(running, fastPathTimeout, cancellationToken).ConfigureAwait(false)).FreshTopologyReason is { } reason)
        {
            throw StartupAdvice.Refuse($"the data of an earlier application cannot be removed from '{topology.Name}': {reason}");
        }
    }

    /// <summary>Lets the reset treat the shared applications that a test has started like those that were running at the capture.</summary>
    public void AddSharedHosts(HostSearch search)
    {
        foreach (var host in topology.Activity.Hosts.Where(host => host.BuildTimestamp > _testTimestamp && search.FindsFromClass(host)))
        {
            foreach (var server in servers)
            {
                server.AddHost(host);
            }
        }
    }

    /// <summary>Returns to the baseline.</summary>
    /// <param name="running">The instances that ran when the test began.</param>
    /// <param name="fastPathTimeout">Limit for the fast path.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task<ResetReport> ResetAsync(
        IReadOnlyCollection<Instance> running, TimeSpan fastPathTimeout, CancellationToken cancellationToken)
    {
        var report = LastReport = new ResetReport();
        var newHost = topology.Activity.FindHostBuiltSince(_lastResetTimestamp);
        report.HasTestStartedApplication = newHost is not null;
        if (servers.Except(_captured).FirstOrDefault(WasRestarted) is { } started)
        {
            report.RequestFreshTopology($"{started.Instance.Name} was not running when the baseline was captured");
            return report;
        }

        try
        {
            await ResetAsync(report, running, fastPathTimeout, cancellationToken).ConfigureAwait(false);
            NoteRuns();
            if (report.WasSlow && newHost is { IsAlive: true } && Startup is null && !HasApplication)
            {
                ApplicationWarning ??= $"{newHost.Name} was started during a test, and has lost whatever it created then. "
                    + StartupAdvice.Hint;
            }
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested && topology.CrashReports.FirstUnaccepted is null)
        {
            report.Crash = e as InstanceCrashedException;
            report.RequestFreshTopology(GetFirstLine(e));
        }

        return report;
    }

    /// <summary>Returns how each server differs from the dump of its baseline; nothing when none does.</summary>
    public async Task<IReadOnlyList<string>> FindDifferencesAsync(CancellationToken cancellationToken)
    {
        topology.Parts.Secrets.AddFiles();
        var lines = new List<string>();
        foreach (var server in Captured)
        {
            var dump = await server.DumpAsync(cancellationToken).ConfigureAwait(false);
            var difference = _dumps[server].FindDifferences(dump, server.TakeHasGrown(), topology.Parts.Secrets.Apply);
            lines.AddRange(difference.Select(line => $"{server.Instance.Name}: {line}"));
        }

        return lines;
    }

    private static string GetFirstLine(Exception exception) => exception.Message.ReplaceLineEndings("\n").Split('\n')[0];

    private async Task KeepDumpAsync(ServerBaseline server, CancellationToken cancellationToken)
    {
        _dumps.Remove(server);
        if (options.VerifyReset || (DetectsChanges && await server.HasChangedAsync(cancellationToken).ConfigureAwait(false) is null))
        {
            _dumps[server] = new BaselineDump(await server.DumpAsync(cancellationToken).ConfigureAwait(false));
        }
    }

    /// <returns>The servers of kits that differ from the baseline, or may.</returns>
    private async Task<List<Instance>> CompareAsync(CancellationToken cancellationToken)
    {
        var changed = new List<Instance>();
        foreach (var server in KitServers)
        {
            var hasChanged = await server.HasChangedAsync(cancellationToken).ConfigureAwait(false);
            if (hasChanged is null && _dumps.TryGetValue(server, out var dump))
            {
                hasChanged = !dump.Matches(await server.DumpAsync(cancellationToken).ConfigureAwait(false));
            }

            if (hasChanged is not false)
            {
                changed.Add(server.Instance);
            }
        }

        return changed;
    }

    /// <returns>The baselines that were replaced.</returns>
    private List<ServerBaseline> ReplaceKitServers(List<ServerBaseline> baselines)
    {
        var replaced = KitServers.ToList();
        servers = [.. baselines, .. servers.Except(replaced)];
        return replaced;
    }

    private void Delete(List<ServerBaseline> baselines)
    {
        foreach (var server in baselines)
        {
            _captured.Remove(server);
            _dumps.Remove(server);
            FileErrors.Ignore(() => WritableDirectory.Delete(server.StorageRoot));
        }
    }

    private async Task ResetAsync(
        ResetReport report, IReadOnlyCollection<Instance> running, TimeSpan fastPathTimeout, CancellationToken cancellationToken)
    {
        await HostedServices.PauseAsync(cancellationToken).ConfigureAwait(false);
        var restarts = new InstanceRestarts(topology);
        var left = running.Where(instance => instance.State != InstanceState.Running && !instance.Parts.HasCompleted).ToList();
        var requested = running.Where(instance => instance.Plan.Spec.RestartAfterEachTest).ToList();

        // The pools of their applications hold dead connections, on which the first requests of the next test would fail.
        var restartedServers = Captured.Where(WasRestarted).Select(server => server.Instance).ToList();
        var disconnected = FindRunningDependents(restartedServers);
        await restarts.StopAsync([.. left, .. requested, .. FindRunningDependents(requested), .. disconnected], cancellationToken)
            .ConfigureAwait(false);

        var reasons = await TryResetAsync(Captured, report, fastPathTimeout, cancellationToken).ConfigureAwait(false);
        if (reasons.Count == 0 && restarts.Stopped.Count == 0 && _captured.Count > 1)
        {
            // While one reset waited for a worker to finish a message, the worker may have written to a server that was reset already.
            reasons = await TryResetAsync(Captured, report, fastPathTimeout, cancellationToken).ConfigureAwait(false);
        }

        report.SlowReason = reasons.Values.FirstOrDefault();
        report.Lines.AddRange(reasons.Select(reason => $"slow reset of {reason.Key.Instance.Name}: {reason.Value}"));
        var dependents = FindRunningDependents([.. reasons.Keys.Select(server => server.Instance)]);
        var directories = reasons.Keys.OfType<DataDirectoryBaseline>().Select(server => server.Instance);
        await restarts.StopAsync([.. dependents, .. directories], cancellationToken).ConfigureAwait(false);
        if (reasons.Count == 0 && restarts.Stopped.Count == 0 && HostedServices.IsEmpty)
        {
            return;
        }

        WarnOfRunningApplications(reasons, report);
        await restarts.StartAsync(reasons.Keys, cancellationToken).ConfigureAwait(false);
        _slowReasons.Clear();
        await HostedServices.ResumeAsync(cancellationToken).ConfigureAwait(false);
        if (restarts.HasApplication || !HostedServices.IsEmpty)
        {
            report.Lines.AddRange(await topology.Activity.WaitForStartupAsync(cancellationToken).ConfigureAwait(false));
        }

        Describe("started", left, "");
        Describe("restarted", dependents.Except(left), " after the slow reset");
        Describe("restarted", disconnected.Except(left).Except(dependents), $", because the test restarted {List(restartedServers)}");

        // Applications write when they stop and when they start: rows that they seed would add up.
        var kits = Captured.Where(server => server is not DataDirectoryBaseline);
        var remaining = await TryResetAsync(kits, report, fastPathTimeout, cancellationToken).ConfigureAwait(false);
        if (remaining.FirstOrDefault() is ({ } server, var why))
        {
            report.RequestFreshTopology($"{server.Instance.Name} differs from its baseline after the restart: {why}");
        }

        List<Instance> FindRunningDependents(List<Instance> instances) => [.. Dependents.Find(topology, instances).Intersect(running)];

        void Describe(string action, IEnumerable<Instance> instances, string reason)
        {
            if (List(instances) is { Length: > 0 } names)
            {
                report.Lines.Add($"{names} {action}{reason}");
            }
        }

        static string List(IEnumerable<Instance> instances) => string.Join(", ", instances.Select(instance => instance.Name));
    }

    /// <summary>An application in the test process cannot be restarted, so it believes that what it has created is still there.</summary>
    private void WarnOfRunningApplications(Dictionary<ServerBaseline, string> reasons, ResetReport report)
    {
        foreach (var (server, reason) in reasons)
        {
            if (server.FindApplicationInTestProcess() is { } application)
            {
                ApplicationWarning = $"{application} runs in the test process, and has lost whatever it created on {server.Instance.Name} "
                    + $"after the baseline was captured ({reason}). {server.AdviceOnLostObjects}";
                report.Lines.Add(ApplicationWarning);
            }
        }
    }

    /// <summary>Takes the fast path on all servers at once.</summary>
    /// <returns>The servers that need the slow path, and why.</returns>
    private async Task<Dictionary<ServerBaseline, string>> TryResetAsync(
        IEnumerable<ServerBaseline> candidates, ResetReport report, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = Deadline.After(timeout, topology.Parts.Services.Time).CreateTokenSource(cancellationToken);

        // A server that is stopped because it depends on another one has its turn after the restart.
        var results = await Task.WhenAll(candidates.Where(server => server is DataDirectoryBaseline || server.Instance.Parts.HasProcess)
            .Select(async server => (Server: server, Reason: await TryAsync(server).ConfigureAwait(false)))).ConfigureAwait(false);
        report.Lines.AddRange([.. results.SelectMany(result => result.Server.TakeNotes()).Except(report.Lines)]);
        return results.Where(result => result.Reason is not null).ToDictionary(result => result.Server, result => result.Reason!);

        async Task<string?> TryAsync(ServerBaseline server)
        {
            if (server is not CallbackBaseline)
            {
                LibraryWork.EnterPolling();
            }

            try
            {
                return _slowReasons.GetValueOrDefault(server.Instance) ?? await server.TryResetAsync(limit.Token).ConfigureAwait(false);
            }
            catch (Exception e) when (e is not InstanceCrashedException && !cancellationToken.IsCancellationRequested)
            {
                return limit.IsCancellationRequested ? "the fast reset took too long" : $"the fast reset failed: {GetFirstLine(e)}";
            }
        }
    }

    /// <summary>
    /// Nothing is known about what such a server keeps in memory, so it is stopped for the copy. The first test then finds it and its
    /// applications as all others do: after a restart.
    /// </summary>
    private async Task CaptureDirectoriesAsync(List<DataDirectoryBaseline> directories, CancellationToken cancellationToken)
    {
        List<Instance> instances = [.. directories.Select(server => server.Instance)];
        var dependents = Dependents.Find(topology, instances).Where(instance => instance.State == InstanceState.Running);
        var restarts = new InstanceRestarts(topology);
        await restarts.StopAsync([.. instances, .. dependents], cancellationToken).ConfigureAwait(false);
        await Task.WhenAll(directories.Select(server => server.CaptureAsync(cancellationToken))).ConfigureAwait(false);
        await restarts.StartAsync([], cancellationToken).ConfigureAwait(false);
        if (restarts.HasApplication)
        {
            await topology.Activity.WaitForStartupAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private void NoteRuns()
    {
        _lastResetTimestamp = Stopwatch.GetTimestamp();
        foreach (var server in servers)
        {
            _runs[server.Instance] = server.Instance.GetLastRun();
        }
    }

    private bool WasRestarted(ServerBaseline server) => _runs[server.Instance] != server.Instance.GetLastRun();
}
