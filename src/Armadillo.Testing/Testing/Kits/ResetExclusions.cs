using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.Kits;

/// <summary>The patterns of a spec's <c>ExcludeFromReset</c>, which mean the same in every kit.</summary>
/// <remarks>
/// <para>
/// In a pattern, <c>*</c> stands for any text. All other characters stand for themselves, in upper or lower case.
/// </para>
/// <para>
/// The sequences and partitions of a table are excluded with it. Foreign keys are not checked, so exclude the tables that an excluded one
/// refers to. The slow path still restores everything. The output of the first test names a pattern that matches nothing.
/// </para>
/// </remarks>
public sealed class ResetExclusions
{
    private readonly List<string> _patterns;

    /// <summary>Reads the patterns.</summary>
    /// <param name="patterns">For example <c>qrtz_*</c> and <c>hangfire.*</c>.</param>
    public ResetExclusions(IEnumerable<string> patterns)
    {
        ArgumentNullException.ThrowIfNull(patterns);
        _patterns = [.. patterns];
    }

    /// <summary>Whether there is no pattern.</summary>
    public bool IsEmpty => _patterns.Count == 0;

    /// <summary>Returns whether the reset leaves an object alone.</summary>
    /// <param name="names">The names of the object, for example <c>orders</c> and <c>public.orders</c>. One must match.</param>
    public bool Contains(params ReadOnlySpan<string> names)
    {
        foreach (var name in names)
        {
            if (_patterns.Exists(pattern => Matches(name, pattern)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Describes the entries that match none of the names. One with <c>*</c> may be meant for objects that come later.</summary>
    /// <param name="names">All names of all objects of the baseline.</param>
    /// <returns><see langword="null"/> when each pattern matches something.</returns>
    public string? DescribeUnmatched(IReadOnlyCollection<string> names)
    {
        var unmatched = _patterns.Where(pattern => !pattern.Contains('*', StringComparison.Ordinal))
            .Where(pattern => !names.Any(name => Matches(name, pattern))).Select(pattern => $"'{pattern}'").ToList();
        if (unmatched.Count == 0)
        {
            return null;
        }

        return $"ExcludeFromReset has {string.Join(", ", unmatched)}, which nothing in the baseline matches";
    }

    private static bool Matches(string name, string pattern) => NamePattern.IsLike(name, pattern, ignoresCase: true);
}
