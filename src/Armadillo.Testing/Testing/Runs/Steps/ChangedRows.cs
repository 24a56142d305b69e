using Armadillo.Testing.Baselines;
using Armadillo.Testing.Bundles;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailureData;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Records;
using Armadillo.Testing.TestBeds;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Finds the rows that a failed test has changed. Nothing is read before a test, so one that passes pays nothing: the written tables of
/// a server are read before and after its reset, and an isolated resource is compared with a new one.
/// </summary>
/// <remarks>
/// <para>
/// You see the committed rows at the end of the test, including those that an application wrote in the background. All rows of a database
/// from <c>CreateDatabaseAsync</c> are shown as added, unless the test has disposed it.
/// </para>
/// <para>Without ArangoDB's reset, you see only the documents of collections that the test has left behind.</para>
/// <para>
/// A read stops after 10 s or 100 million characters, and a table lock that the test has left blocks it. The length of a Redis key's expiry
/// is not compared.
/// </para>
/// <para>
/// A value appears as <c>***</c> if it is a known secret, or if its column or key has a name such as <c>password</c> or <c>api_key</c>.
/// Text that looks like a token is replaced by a short hash such as <c>#3fa9</c>. A GUID with dashes is shown.
/// </para>
/// </remarks>
internal sealed class ChangedRows(
    TestBed testBed, Topology topology, TestResources resources, LeasedTest test, StepCleanup cleanup, bool isShared)
{
    private readonly Queue<ServerRead> _beforeReset = [];

    /// <summary>What the failure bundle shows.</summary>
    public List<BundleSection> Sections { get; } = [];

    /// <summary>Must end before the resources of the test are removed.</summary>
    public TestStep CompareResources => new Step(this, CompareResourcesAsync);

    /// <summary>Must end after the resources are removed, which the readers of servers would find too, and before the reset.</summary>
    public TestStep ReadServers => new Step(this, ReadServersAsync);

    /// <summary>Must end after the reset and the removal of leftovers.</summary>
    public TestStep CompareServers => new Step(this, CompareServersAsync);

    private TopologyBaseline? Baseline => isShared ? null : testBed.Baselines.GetActive(topology);

    /// <summary>Returns the readers of the isolated resources of the test.</summary>
    public IEnumerable<(ITestResourceFactory Factory, RecordReader Reader)> ListResourceReaders() =>
        from entry in resources.Created
        let reader = CreateReader(entry.Factory, entry.Resource)
        where reader is not null
        select (entry.Factory, reader);

    /// <summary>Returns the readers of the running servers, unless the test has only isolated resources there.</summary>
    public IEnumerable<(string Server, RecordReader Reader)> ListServerReaders() => isShared && !testBed.SharesData
        ? []
        : KitRecordReaders.CreateAll(topology).Where(entry => topology[entry.Server].State == InstanceState.Running);

    /// <summary>A sweep shows the rows of its own runs. After a crash nothing is reset, so the kept directory has the data.</summary>
    private bool IsWanted(TestEnd end) => end.Outcome == TestOutcome.Failed && testBed.Options.ShowChangedRows
        && cleanup.CanGoOn && !end.FailureChain.Any(failure => failure is IExplainedFailure { IsExplained: true });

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
        if (reader.StartsEmpty)
        {
            var empty = new DataSnapshot();
            return DataChanges.Find(source, empty, await ReadAsync(reader, empty).ConfigureAwait(false));
        }

        var rows = testBed.KeptRows.Get(factory.Type, topology, () => new ResourceRows(topology.Parts.Services.Time));
        return await rows.CompareAsync(source, seed => ReadAsync(reader, seed), seed => ReadNewResourceAsync(factory, seed))
            .ConfigureAwait(false);
    }

    private async Task<DataSnapshot> ReadNewResourceAsync(ITestResourceFactory factory, DataSnapshot counterpart)
    {
        using var limit = Deadline.After(testBed.CleanupTimeout, topology.Parts.Services.Time).CreateTokenSource(CancellationToken.None);
        var resource = await topology.CancelOnCrashAsync(token => factory.CreateAsync(test.Run, token), limit.Token).ConfigureAwait(false);
        try
        {
            return await ReadAsync(CreateReader(factory, resource)!, counterpart).ConfigureAwait(false);
        }
        finally
        {
            await factory.ReleaseAsync(resource, TestOutcome.Passed).WaitAsync(limit.Token).ConfigureAwait(false);
        }
    }

    private async Task ReadServersAsync()
    {
        if (testBed.SharesData)
        {
            // No reset follows, so nothing tells the rows of this test from those of the others.
            return;
        }

        var reset = Baseline?.Captured.Select(server => server.Instance.Name).ToList() ?? [];
        var cleanedUp = ListServerReaders().Where(entry => reset.Contains(entry.Server) || entry.Reader.ResetGap is not null);
        foreach (var (server, reader) in cleanedUp)
        {
            await TryAsync(server, () => ReadServerAsync(server, reader)).ConfigureAwait(false);
        }
    }

    private async Task ReadServerAsync(string server, RecordReader reader)
    {
        // Only the reset of a kit is known to leave the same rows each time.
        var rows = new BaselineRows();
        HashSet<string>? written = null;
        if (Baseline?.KitServers.FirstOrDefault(kit => kit.Instance.Name == server) is { } baseline && reader.ResetGap is null)
        {
            rows = testBed.KeptRows.Get(server, baseline.CaptureId, static () => new BaselineRows());
            written = await FindWrittenTablesAsync(baseline).ConfigureAwait(false);
        }

        var data = await ReadAsync(reader, rows.Known, written).ConfigureAwait(false);
        _beforeReset.Enqueue(new ServerRead(server, reader, written, data, rows));
    }

    private async Task<HashSet<string>?> FindWrittenTablesAsync(ServerBaseline baseline)
    {
        using var limit = CreateDeadline().CreateTokenSource(CancellationToken.None);
        try
        {
            var names = await baseline.FindWrittenTablesAsync(limit.Token).ConfigureAwait(false);
            return names?.Select(name => name.ToLowerInvariant()).ToHashSet();
        }
        catch (Exception e) when (e is not InstanceCrashedException)
        {
            // The test may have broken what the kit relies on. The read of all tables reports that if it matters.
            return null;
        }
    }

    private async Task CompareServersAsync()
    {
        while (_beforeReset.TryDequeue(out var read))
        {
            var (server, reader, written, after, rows) = read;
            if (testBed.NeedsReplacement)
            {
                Write($"the rows of {server} cannot be compared with the baseline, because the servers are replaced instead of reset");
                continue;
            }

            await TryAsync(server, async () =>
            {
                var before = await rows.ReadAsync(reader, written, after, CreateDeadline()).ConfigureAwait(false);
                ReportServer(DataChanges.Find(server, before, after), reader.ResetGap);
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
        topology.Parts.Secrets.AddFiles();
        var report = new ChangeReport(changes, topology.Parts.Secrets);
        var hasBundle = testBed.Options.FailureBundles;
        test.WriteLine(report.ToOutput(hasBundle));
        if (hasBundle && changes.Tables.Count > 0)
        {
            Sections.Add(report.ToSection());
        }
    }

    private RecordReader? CreateReader(ITestResourceFactory factory, object resource) =>
        testBed.Services.GetServices<KitResourceReaders>().FirstOrDefault(readers => readers.Type == factory.Type)?.Create(resource);

    private Task<DataSnapshot> ReadAsync(RecordReader reader, DataSnapshot counterpart, HashSet<string>? wanted = null) =>
        new SnapshotRead(reader, CreateDeadline()) { Counterpart = counterpart, Wanted = wanted }.RunAsync();

    private Deadline CreateDeadline() => topology.Parts.Deadlines.After(SnapshotRead.Timeout);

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

        cleanup.RestartClock();
    }

    private void Write(string line) => test.Run.WriteOutput(topology.HideSecrets($"[{topology.Name}] {line}"));

    private sealed record ServerRead(string Server, RecordReader Reader, HashSet<string>? Written, DataSnapshot Data, BaselineRows Rows);

    private sealed class Step(ChangedRows rows, Func<Task> runAsync) : TestStep
    {
        public override Task EndAsync(TestEnd end) => rows.IsWanted(end) ? runAsync() : Task.CompletedTask;
    }
}
