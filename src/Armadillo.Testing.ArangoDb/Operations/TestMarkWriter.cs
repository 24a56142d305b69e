using Armadillo.Testing.Events;

namespace Armadillo.Testing.ArangoDb.Operations;

/// <summary>Marks the start and end of each test in the agency's log, so that a dump shows what was written during a test.</summary>
internal static class TestMarkWriter
{
    private const int MaxMarks = 20;

    public static void Start(Topology topology, IAgency agency)
    {
        // The agency may be first used after the first test has started.
        var lastWrite = topology.Events.CurrentTest is { } runningTest ? WriteAsync(agency, runningTest, "begin") : Task.CompletedTask;
        topology.Events.Subscribe(e =>
        {
            if (e.Test is { } test && e is TestStarted or TestEnded)
            {
                lastWrite = lastWrite.ContinueWith(_ => WriteAsync(agency, test, e is TestStarted ? "begin" : "end"), TaskScheduler.Default).Unwrap();
            }
        });
    }

    private static async Task WriteAsync(IAgency agency, string test, string phase)
    {
        try
        {
            await agency.WriteAsync([AgencyLogEntry.MarksPath.PushQueue(AgencyLogEntry.CreateMark(test, phase), MaxMarks)]).ConfigureAwait(false);
        }
        catch (Exception e) when (e is AgencyException or InstanceCrashedException or ObjectDisposedException)
        {
            // A test may have stopped the agency on purpose.
        }
    }
}
