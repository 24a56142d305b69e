using System.Text.RegularExpressions;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.FailureData;
using Armadillo.Testing.Records;
using Armadillo.Testing.TestBeds;
using Armadillo.Testing.Topologies;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Fails a test that has an isolated resource, and changes a main database, which no reset follows. Only a test that has read the
/// address of that database pays for a comparison of the rows. For other tests, and for the schema, the traced commands are the evidence.
/// </summary>
internal sealed partial class MainDatabaseCheck(TestBed testBed, Topology topology, LeasedTest test, StepCleanup cleanup, bool isIsolated)
    : TestStep
{
    private readonly Dictionary<Instance, Watch> _watches = [];

    /// <summary>Blocks until the rows have been read, because the caller may write as soon as it has the address.</summary>
    public void BeginWatch(Instance server, Func<RecordReader> createReader)
    {
        Watch? watch;
        lock (_watches)
        {
            if (!_watches.TryGetValue(server, out watch))
            {
                var (reader, listVisitors) = (createReader(), topology.Parts.Use.Visitors.Watch());
                watch = _watches[server] = new Watch(server, reader, listVisitors, Task.Run(() => TryReadAsync(reader, new())));
            }
        }

        watch.Before.GetAwaiter().GetResult();
    }

    public override async Task EndAsync(TestEnd end)
    {
        List<Watch> watches;
        lock (_watches)
        {
            watches = [.. _watches.Values];
        }

        foreach (var watch in watches.Where(_ => cleanup.CanGoOn))
        {
            // The set-up of another class may have written beside the test.
            if (await FindChangedTableAsync(watch).ConfigureAwait(false) is not { } table || watch.ListVisitors().Count > 0)
            {
                continue;
            }

            Fail(end, $"This test or one beside it has changed {table} in the main database of {watch.Server.Name}");
            return;
        }

        if (FindChangingCommand(watches) is { } command)
        {
            Fail(end, $"This test has run '{command.Text}' in the main database of {command.Instance}");
        }
    }

    [GeneratedRegex(
        @"^\s*(TRUNCATE|(CREATE(\s+UNIQUE|\s+OR\s+REPLACE)?|ALTER)\s+(TABLE|INDEX|VIEW|FUNCTION|TRIGGER)|DROP\s+(TABLE|INDEX|VIEW))\s",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex SchemaStatement();

    private void Fail(TestEnd end, string change)
    {
        testBed.RequestReplacement($"{test.Name} has changed the main database");
        end.Problems.Add(new InvalidOperationException($"{change}, which parallel tests share. "
            + "Use the ConnectionString of the test's own database instead of the fixture's, or put [ExclusiveAccess] on the class."));
    }

    private ServerRequest? FindChangingCommand(List<Watch> watches)
    {
        var log = topology.Parts.Requests;
        if (!isIsolated || testBed.SharesData || log.MainDatabases.IsEmpty)
        {
            return null;
        }

        return log.Requests
            .Where(request => request is { HasFailed: false, Database: not null } && ReferenceEquals(request.Test, test.Run.Test))
            .Where(request => log.MainDatabases.GetValueOrDefault(request.Instance) == request.Database)
            .FirstOrDefault(request => SchemaStatement().IsMatch(request.Text) || IsUnwatchedWrite(request));

        bool IsUnwatchedWrite(ServerRequest request) =>
            !watches.Exists(watch => watch.Server.Name == request.Instance) && RequestLog.WritingStatement().IsMatch(request.Text);
    }

    private async Task<string?> FindChangedTableAsync(Watch watch)
    {
        if (await watch.Before.ConfigureAwait(false) is not { } before
            || await TryReadAsync(watch.Reader, before).ConfigureAwait(false) is not { } after)
        {
            return null;
        }

        return DataChanges.Find(watch.Server.Name, before, after).Tables is [var first, ..] ? first.Name : null;
    }

    private async Task<DataSnapshot?> TryReadAsync(RecordReader reader, DataSnapshot counterpart)
    {
        LibraryWork.EnterPolling();
        try
        {
            var deadline = topology.Parts.Deadlines.After(SnapshotRead.Timeout);
            return await new SnapshotRead(reader, deadline) { Counterpart = counterpart }.RunAsync().ConfigureAwait(false);
        }
        catch (Exception e)
        {
            test.Report($"the main database could not be checked for writes: {e.GetFirstLine()}");
            return null;
        }
    }

    private sealed record Watch(Instance Server, RecordReader Reader, Func<List<string>> ListVisitors, Task<DataSnapshot?> Before);
}
