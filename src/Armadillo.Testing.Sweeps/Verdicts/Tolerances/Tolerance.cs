using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.Sweeps.Verdicts;

/// <summary>A difference that a tolerance has accepted.</summary>
/// <param name="Tolerance">The tolerance.</param>
/// <param name="Reason">The sentence for the summary.</param>
internal sealed record Acceptance(Tolerance Tolerance, string Reason)
{
    public override string ToString() => $"{Tolerance.Name}: {Reason}";
}

/// <summary>A named reason to accept a difference that data cannot decide.</summary>
/// <param name="name">Its name in summaries and options.</param>
/// <param name="level">The finding that it is when a test disallows it.</param>
internal abstract class Tolerance(SweepTolerances name, SweepFindings level)
{
    public SweepTolerances Name => name;

    public SweepFindings Level => level;

    protected Acceptance Accept(string reason) => new(this, reason);
}

/// <summary>A tolerance for single rows that are missing or surplus.</summary>
internal abstract class RowTolerance(SweepTolerances name) : Tolerance(name, SweepFindings.WrongData)
{
    /// <summary>The first that applies to a row is used.</summary>
    public static IReadOnlyList<RowTolerance> All { get; } =
    [
        new JobRecords(), new HousekeepingRows(), new SafeCall(), new RepeatedMessage(), new IdempotencyKey(), new IdempotentMethod(),
        new RelayedCall(), new EvictedKey(), new ClockTick(), new UnsentCall(), new UncomparedCall(), new OccasionalRows(),
    ];

    /// <returns>Null when the tolerance does not apply.</returns>
    public abstract Acceptance? Explain(RowDifference difference, Comparison comparison);
}
