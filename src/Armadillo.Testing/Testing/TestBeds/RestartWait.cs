namespace Armadillo.Testing.TestBeds;

/// <summary>
/// Waits until an application that has started again on the same servers is idle. The first such wait is the control for the later ones,
/// which have the same configuration and data: if nothing at all has happened during it, they are skipped.
/// </summary>
internal sealed class RestartWait
{
    private Control _control;

    private enum Control
    {
        Missing,
        Silent,
        Active,
    }

    /// <returns>What the output of the test should say.</returns>
    public async Task<List<string>> RunAsync(TestBed testBed, CancellationToken cancellationToken)
    {
        var activity = testBed.Topology.Activity;
        var links = testBed.Topology.Parts.AnyLinks;

        // A hosted service that was quick in the control may be late the next time, and would then run during a test.
        if (!testBed.Options.SkipQuietPeriodOnRestart || _control == Control.Active || links?.ReceiveCount is not { } receiveCount
            || activity.Hosts.ToList() is not [var host] || host.HasOwnHostedServices())
        {
            return await activity.WaitForBaselineAsync(cancellationToken).ConfigureAwait(false);
        }

        if (_control == Control.Silent)
        {
            return [];
        }

        var resumptionCount = host.ResumptionCount;
        var (lines, hasMoved) = await activity.WatchUntilBaselineAsync(cancellationToken).ConfigureAwait(false);
        var isSilent = !hasMoved && host.ResumptionCount == resumptionCount && links.ReceiveCount == receiveCount;
        _control = isSilent ? Control.Silent : Control.Active;
        return lines;
    }
}
