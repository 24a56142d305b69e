using System.ComponentModel;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Adapters;

/// <summary>What a scope has found, for frameworks that take one exception.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TestProblems
{
    /// <summary>Returns a single problem as it is, several as one.</summary>
    /// <param name="problems">At least one.</param>
    public static Exception Combine(IReadOnlyList<Exception> problems) => Problems.Combine(problems);

    /// <summary>Throws them, unless there are none.</summary>
    /// <param name="problems">The problems.</param>
    public static void ThrowIfAny(IReadOnlyList<Exception> problems)
    {
        ArgumentNullException.ThrowIfNull(problems);
        if (problems.Count > 0)
        {
            throw Combine(problems);
        }
    }
}
