using Armadillo.Testing.Links;

namespace Armadillo.Testing.Sweeps;

/// <summary>
/// Decides whether anything can repair the data after a crash. A new process that sends nothing cannot know what the crash has left, so it
/// stays silent for as long as an earlier one did. What one sweep has seen of that serves the later sweeps of the topology.
/// </summary>
/// <param name="session">A crash sweep.</param>
internal sealed class SilentRestarts(SweepSession session)
{
    private Topology Topology => session.Host.Topology;

    private Instance Application => session.Application!;

    private TopologyLinks Links => Topology.Parts.Links!;

    /// <summary>Remembers the silence of the new process, if nobody has sent anything while a wrong result was checked again.</summary>
    /// <param name="recoveryTimeout">How long it was checked again.</param>
    public void Learn(TimeSpan recoveryTimeout)
    {
        if (IsAloneAndSilent() && recoveryTimeout > GetKnownSilence())
        {
            Topology.Activity.SilentRestart = (Application.Plan, recoveryTimeout);
        }
    }

    /// <summary>Returns whether a wrong result would still be wrong after a time.</summary>
    /// <remarks>An invariant may depend on the clock, so only the comparison of data qualifies.</remarks>
    public async Task<bool> ProvesNoRepairAsync(TimeSpan recoveryTimeout) =>
        session.Host.Invariant is null && recoveryTimeout > TimeSpan.Zero && recoveryTimeout <= GetKnownSilence() && IsAloneAndSilent()
        && !await session.Data.CanChangeByItselfAsync().ConfigureAwait(false);

    private TimeSpan GetKnownSilence()
    {
        if (Topology.Activity.SilentRestart is { } known && ReferenceEquals(known.Plan, Application.Plan))
        {
            return known.Duration;
        }

        return TimeSpan.Zero;
    }

    /// <summary>Another application has not lost its memory, and may repeat its call. Traffic beside the links would not be seen.</summary>
    private bool IsAloneAndSilent() =>
        Links.LastRequest < session.KillTimestamp
        && !Topology.Activity.Hosts.Any()
        && Topology.Instances.All(instance => instance == Application || Topology.Activity.IsKitServer(instance))
        && Bypasses.Find(Topology, Links, [Application]).Count == 0;
}
