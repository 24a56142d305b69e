using System.Globalization;
using Armadillo.Testing.Chaos.Histories;

namespace Armadillo.Testing.Chaos;

/// <summary>A fault that a chaos run has applied.</summary>
/// <param name="Number">Its number in the schedule, from 1.</param>
/// <param name="Description">What it did to which servers.</param>
/// <param name="Start">When it began, by the clock of the history.</param>
/// <param name="End">When it was healed and its servers were ready again.</param>
/// <param name="TookEffect">Whether it is known to have affected a process, a connection or a caller.</param>
public sealed record ChaosFault(int Number, string Description, TimeSpan Start, TimeSpan End, bool TookEffect)
{
    /// <inheritdoc/>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"fault {Number}, {ValueText.Seconds(Start)} to {ValueText.Seconds(End)}: {Description}{(TookEffect ? "" : " (no effect seen)")}");
}
