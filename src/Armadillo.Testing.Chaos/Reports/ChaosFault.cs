using System.Globalization;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos;

/// <summary>A fault that a chaos run has applied.</summary>
/// <param name="Number">The number of the fault in the schedule, starting at 1.</param>
/// <param name="Description">A description of the fault and the affected servers.</param>
/// <param name="Start">The time when the fault began, on the clock of the history.</param>
/// <param name="End">The time when the fault was healed and its servers were ready again.</param>
/// <param name="TookEffect">Whether the fault is known to have affected a process, a connection or a caller.</param>
public sealed record ChaosFault(int Number, string Description, TimeSpan Start, TimeSpan End, bool TookEffect)
{
    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"fault {Number}, {ValueText.Seconds(Start)} to {ValueText.Seconds(End)}: {Description}{(TookEffect ? "" : " (no effect seen)")}");
}
