using Armadillo.Testing.FailureData;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Native;
using Armadillo.Testing.Records;
using Armadillo.Testing.TestBeds;

namespace Armadillo.Testing.Runs;

/// <summary>Keeps the servers of a failed test as they are until somebody has looked at them, when the options ask for it.</summary>
internal sealed class FailurePause(TestBed testBed, Topology topology, ChangedRows rows, LeasedTest test) : TestStep
{
    private static readonly TimeSpan _timeout = TimeSpan.FromHours(1);

    public override async Task ExamineAsync(TestEnd end)
    {
        var isWanted = end.Outcome == TestOutcome.Failed && testBed.Options.LivePage == LivePageMode.PauseOnFailure;
        if (!isWanted || testBed.Reports.Page is not { } page)
        {
            return;
        }

        using var commands = new ConnectCommandLines(topology.Workspace.Directory);
        var text = $"[{topology.Name}] {test.Name} failed and waits. "
            + $"Look at {page.Address}, then run: armadillo continue";
        foreach (var (source, reader) in ListReaders())
        {
            if (reader.GetConnectCommand() is { } command)
            {
                text += $"{Environment.NewLine}  connect to {source}: {await commands.WriteAsync(command).ConfigureAwait(false)}";
            }
        }

        // The wait begins first, so that whoever has read the message can end it.
        var wait = page.WaitForContinueAsync(_timeout);
        ConsoleLine.WriteAlways(text);
        await wait.ConfigureAwait(false);
    }

    private IEnumerable<(string Source, RecordReader Reader)> ListReaders() =>
        rows.ListResourceReaders().Select(entry => ($"its {entry.Factory.Type.Name}", entry.Reader)).Concat(rows.ListServerReaders());
}
