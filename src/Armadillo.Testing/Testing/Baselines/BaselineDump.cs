namespace Armadillo.Testing.Baselines;

/// <summary>The dump of a server at its baseline, against which resets are verified.</summary>
/// <param name="lines">The dump.</param>
internal sealed class BaselineDump(IReadOnlyList<string> lines)
{
    /// <summary>The lines of objects that applications have created since, and that the reset has kept.</summary>
    private readonly HashSet<string> _keptLines = [];

    /// <summary>Returns whether a later dump has no difference.</summary>
    public bool Matches(IReadOnlyList<string> current) => FindDifferences(current, hasGrown: false, static line => line).Count == 0;

    /// <summary>Returns the differences of a later dump, marked as by <c>diff</c>.</summary>
    /// <param name="current">The later dump.</param>
    /// <param name="hasGrown">Whether the last reset has kept new objects, so that its new lines are no differences.</param>
    /// <param name="mask">Hides passwords.</param>
    public IReadOnlyList<string> FindDifferences(IReadOnlyList<string> current, bool hasGrown, Func<string, string> mask)
    {
        var added = DumpDifference.Subtract(current, lines).ToList();
        if (hasGrown)
        {
            _keptLines.UnionWith(added);
        }

        return DumpDifference.Find([.. lines, .. added.Where(_keptLines.Contains)], current, mask);
    }
}
