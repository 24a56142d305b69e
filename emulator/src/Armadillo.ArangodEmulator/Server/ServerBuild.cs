using Armadillo.ArangodEmulator.Options;

namespace Armadillo.ArangodEmulator.Server;

/// <summary>The arangod whose options, requirements and refusals the emulator has.</summary>
/// <param name="Series">The series of its version.</param>
/// <param name="WithReplicatedLogs">Whether it was built to have replicated logs or not to have them; null for a release build, which has none.</param>
internal sealed record ServerBuild(ReleaseSeries Series, bool? WithReplicatedLogs = null)
{
    /// <summary>Whether databases may have replication version 2.</summary>
    public bool ReplicatedLogs => WithReplicatedLogs == true;

    /// <summary>Whether it was built with failure points.</summary>
    public bool HasFailureTests { get; init; }

    /// <param name="option">Gives the value of an option, null where it is not set.</param>
    public static ServerBuild From(Func<string, string?> option) => new(
        Version.TryParse(option("emulator.version"), out var version) ? ReleaseSeriesNames.Nearest(version) : ReleaseSeries.V3_12,
        option("emulator.replicated-logs") is { } text ? OptionNumbers.TryBoolean(text, out var on) && on : null)
    {
        HasFailureTests = option("emulator.failure-tests") is { } flag && OptionNumbers.TryBoolean(flag, out var isOn) && isOn,
    };
}
