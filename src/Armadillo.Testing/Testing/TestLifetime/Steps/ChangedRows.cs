using Armadillo.Testing.Bundles;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailureData;
using Armadillo.Testing.Records;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.TestLifetime.Steps;

/// <summary>
/// Finds the rows that a failed test has changed. Nothing is read before a test, so one that passes pays nothing: a server is read before
/// and after its reset, and an isolated resource is compared with a new one.
/// </summary>
internal sealed class ChangedRows(TopologyLease lease)
{
    private readonly List<(string Server, RecordReader Reader, DataSnapshot Data)> _beforeReset = [];

    /// <summary>What the failure bundle shows.</summary>
    public List<BundleSection> Sections { get; } = [];

    /// <summary>Must end before the resources of the test are removed.</summary>
    public TestStep CompareResources => new Step(this, CompareResourcesAsync);

    /// <summary>Must end after the resources are removed, which the readers of servers would find too, and before the reset.</summary>
    public TestStep ReadServers => new Step(this, ReadServersAsync);

    /// <summary>Must end after the reset and the removal of leftovers.</summary>
    public TestStep CompareServers => new Step(this, CompareServersAsync);

    private Topology Topology => lease.Topology;

    /// <summary>Returns the readers of the isolated resources of the test.</summary>
    public IEnumerable<(ITestResourceFactory Factory, RecordReader Reader)> ListResourceReaders() =>
        from entry in lease.Resources
        let reader = CreateReader(entry.Factory, entry.Resource)
        where reader is not null
        select (entry.Factory, reader);

    /// <summary>Returns the readers of the running servers, unless the test has only isolated resources there.</summary>
    public IEnumerable<(string Server, RecordReader Reader)> ListServerReaders() => lease is { IsShared: true, SharesData: false }
        ? []
        : KitRecordReaders.CreateAll(Topology).Where(entry => Topology[entry.Server].State == InstanceState.Running);

    /// <summary>A sweep shows the rows of its own runs. After a crash nothing is reset, so the kept directory has the data.</summary>
    private bool IsWanted(TestEnd end) => end.Outcome == TestOutcome.Failed && lease.TestBed.Options.ShowChangedRows && lease.CanCleanUp
        && !end.FailureChain.Any(failure => failure is IExplainedFailure { IsExplained: true });

    private async Task CompareResourcesAsync()
    {
        foreach (var (factory, reader) in ListResourceReaders().ToList())
        {
            var source = $"its {factory.Type.Name}";
            await TryAsync(source, async () => Report(await CompareResourceAsync(source, factory, reader).ConfigureAwait(false)))
                .ConfigureAwait(false);
        }
    }

    private async Task<DataChanges> CompareResourceAsync(string source, ITestResourceFactory factory, RecordReader reader)
    {
        var after = await ReadAsync(reader).ConfigureAwait(false);
        var before = reader.StartsEmpty ? new DataSnapshot() : await ReadNewResourceAsync(factory).ConfigureAwait(false);
        var changes = DataChanges.Find(source, before, after);
        if (changes.Tables.All(table => table.Rows.All(row => row.Change == RowChange.Added)))
        {
            return changes;
        }

        // A seeded row differs. A second new resource shows whether the test or the seed is the cause.
        var generated = new GeneratedFields(before, await ReadNewResourceAsync(factory).ConfigureAwait(false));
        generated.RemoveFrom(before);
        generated.RemoveFrom(after);
        return DataChanges.Find(source, before, after);
    }

    private async Task<DataSnapshot> ReadNewResourceAsync(ITestResourceFactory factory)
    {
        using var limit = Deadline.After(lease.CleanupTimeout, Topology.Parts.Services.Time).CreateTokenSource(CancellationToken.None);
        var resource = await Topology.CancelOnCrashAsync(token => factory.CreateAsync(lease.Run, token), limit.Token).ConfigureAwait(false);
        try
        {
            return await ReadAsync(CreateReader(factory, resource)!).ConfigureAwait(false);
        }
        finally
        {
            await factory.ReleaseAsync(resource, TestOutcome.Passed).WaitAsync(limit.Token).ConfigureAwait(false);
        }
    }

    private async Task ReadServersAsync()
    {
        if (lease.SharesData)
        {
            // No reset follows, so nothing tells the rows of this test from those of the others.
            return;
        }

        var reset = lease.Baseline?.Captured.Select(server => server.Instance.Name).ToList() ?? [];
        var cleanedUp = ListServerReaders().Where(entry => reset.Contains(entry.Server) || entry.Reader.ResetGap is not null);
        foreach (var (server, reader) in cleanedUp)
        {
            await TryAsync(server, async () => _beforeReset.Add((server, reader, await ReadAsync(reader).ConfigureAwait(false))))
                .ConfigureAwait(false);
        }
    }

    private async Task CompareServersAsync()
    {
        foreach (var (server, reader, after) in _beforeReset)
        {
            if (lease.TestBed.NeedsReplacement)
            {
                Write($"the rows of {server} cannot be compared with the baseline, because the servers are replaced instead of reset");
                continue;
            }

            await TryAsync(server, async () =>
            {
                var changes = DataChanges.Find(server, before: await ReadAsync(reader).ConfigureAwait(false), after);
                ReportServer(changes, reader.ResetGap);
            }).ConfigureAwait(false);
        }
    }

    /// <summary>Without a full reset, equal snapshots do not prove that the test has changed nothing.</summary>
    private void ReportServer(DataChanges changes, string? resetGap)
    {
        if (resetGap is null || changes.Tables.Count > 0)
        {
            Report(changes);
        }

        if (resetGap is not null)
        {
            Write(resetGap);
        }
    }

    private void Report(DataChanges changes)
    {
        Topology.Parts.Secrets.AddFiles();
        var report = new ChangeReport(changes, Topology.Parts.Secrets);
        var hasBundle = lease.TestBed.Options.FailureBundles;
        lease.Run.WriteOutput($"[{Topology.Name}] {report.ToOutput(hasBundle)}");
        if (hasBundle && changes.Tables.Count > 0)
        {
            Sections.Add(report.ToSection());
        }
    }

    private RecordReader? CreateReader(ITestResourceFactory factory, object resource) =>
        lease.TestBed.Services.GetServices<KitResourceReaders>().FirstOrDefault(readers => readers.Type == factory.Type)?.Create(resource);

    private Task<DataSnapshot> ReadAsync(RecordReader reader) =>
        DataSnapshot.ReadAsync(reader, Topology.Parts.Deadlines.After(DataSnapshot.ReadTimeout));

    /// <summary>The report must neither fail the cleanup nor use up its time.</summary>
    private async Task TryAsync(string source, Func<Task> workAsync)
    {
        LibraryWork.EnterPolling();
        try
        {
            await workAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            var hint = e is TimeoutException ? " The test may have left a table locked, or there is too much data." : "";
            Write($"the rows of {source} could not be read: {e.GetFirstLine()}{hint}");
        }

        lease.RestartCleanupClock();
    }

    private void Write(string line) => lease.Run.WriteOutput(Topology.HideSecrets($"[{Topology.Name}] {line}"));

    private sealed class Step(ChangedRows rows, Func<Task> runAsync) : TestStep
    {
        public override Task EndAsync(TestEnd end) => rows.IsWanted(end) ? runAsync() : Task.CompletedTask;
    }
}
