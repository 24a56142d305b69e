namespace Armadillo.Testing.Callbacks;

/// <summary>A reason why a green result would prove less than the test says.</summary>
/// <remarks>
/// Failure points, faults, recordings and sweeps only collect doubts, and leave their effect to <see cref="Decide"/>. A doubt is
/// never a warning, because runners hide the output of a test that has passed.
/// </remarks>
/// <param name="Cause">What is unknown or has not happened, in whole sentences.</param>
/// <param name="Remedy">The line that removes the doubt or accepts it, in whole sentences.</param>
internal sealed record Doubt(string Cause, string Remedy)
{
    /// <summary>Whether the machine is the cause, so that the same test is right elsewhere.</summary>
    public bool IsOfMachine { get; init; }

    /// <summary>Returns the exception that fails the test, or one that skips it if only the machine is to blame.</summary>
    /// <param name="doubts">The doubts about one result.</param>
    /// <param name="createFailure">Creates the feature's own exception from the text of the doubts, which has a line for each.</param>
    /// <returns>Null without doubts.</returns>
    public static Exception? Decide(IEnumerable<Doubt> doubts, Func<string, Exception> createFailure)
    {
        var all = doubts.Distinct().ToList();
        if (all.Count == 0)
        {
            return null;
        }

        var text = string.Join('\n', all);
        return all.TrueForAll(doubt => doubt.IsOfMachine) ? new TestSkippedException(text) : createFailure(text);
    }

    /// <summary>Throws what <see cref="Decide"/> returns.</summary>
    public static void ThrowIfAny(IEnumerable<Doubt> doubts, Func<string, Exception> createFailure)
    {
        if (Decide(doubts, createFailure) is { } verdict)
        {
            throw verdict;
        }
    }

    public override string ToString() => $"{Cause} {Remedy}";
}
