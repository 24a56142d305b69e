using Armadillo.Testing.Baselines;

namespace Armadillo.Testing.Ownership;

/// <summary>Work that one set-up has done for other classes too, because it will not run again for them.</summary>
/// <param name="Writer">The lease of that set-up.</param>
/// <param name="Baseline">The state when the work was complete.</param>
internal sealed record SharedWork(SetUpLease Writer, TopologyBaseline Baseline)
{
    /// <summary>Why it does not run again, for the output of the tests that get it.</summary>
    public required string Reason { get; init; }

    /// <summary>How the suite can say the same itself; see <see cref="DeclarationAdvice"/>.</summary>
    public required string Declaration { get; init; }

    /// <summary>Whether a class starts from it. The argument is null for a test without a known class.</summary>
    public required Func<SetUp?, bool> Serves { get; init; }

    /// <summary>Whether a class may still start from it.</summary>
    public required Func<bool> IsNeeded { get; init; }
}
