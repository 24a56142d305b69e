using Armadillo.Testing;
using Armadillo.Testing.Chaos;

[assembly: ArmadilloTestFramework]

namespace ChaosRuns;

/// <summary>
/// These runs are short, so that the suite is: each has one fault of each nemesis. To hunt for bugs, give a run minutes. Faults that last
/// until the failover make an anomaly certain, also on a busy machine.
/// </summary>
internal static class ShortRun
{
    public static TimeSpan Duration { get; } = TimeSpan.FromSeconds(1);

    public static ChaosOptions Options { get; } =
        new() { FaultDuration = TimeSpan.FromSeconds(2), OperationInterval = TimeSpan.FromMilliseconds(20) };
}
