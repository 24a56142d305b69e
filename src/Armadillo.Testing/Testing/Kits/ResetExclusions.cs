using System.Text.RegularExpressions;

namespace Armadillo.Testing.Kits;

/// <summary>The patterns of a spec's <c>ExcludeFromReset</c>, which mean the same in every kit.</summary>
/// <remarks>
/// <para>
/// In a pattern, <c>*</c> stands for any text. All other characters stand for themselves, in upper or lower case.
/// </para>
/// <para>
/// The sequences and partitions of a table are excluded with it. Foreign keys are not checked, so exclude the tables that an excluded one
/// refers to. The slow path still restores everything. The output of the first test names a pattern that matches nothing, and the patterns
/// that Quartz or Marten needs.
/// </para>
/// </remarks>
public sealed class ResetExclusions
{
    private readonly List<(string Text, Regex Expression)> _patterns = [];

    /// <summary>Reads the patterns.</summary>
    /// <param name="patterns">For example <c>qrtz_*</c> and <c>hangfire.*</c>.</param>
    public ResetExclusions(IEnumerable<string> patterns)
    {
        ArgumentNullException.ThrowIfNull(patterns);
        const RegexOptions Options =
            RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.Singleline | RegexOptions.NonBacktracking;
        foreach (var pattern in patterns)
        {
            var expression = string.Join(".*", pattern.Split('*').Select(Regex.Escape));
            _patterns.Add((pattern, new Regex($@"\A{expression}\z", Options)));
        }
    }

    /// <summary>Whether there is no pattern.</summary>
    public bool IsEmpty => _patterns.Count == 0;

    /// <summary>Returns whether the reset leaves an object alone.</summary>
    /// <param name="names">The names of the object, for example <c>orders</c> and <c>public.orders</c>. One must match.</param>
    public bool Contains(params ReadOnlySpan<string> names)
    {
        foreach (var name in names)
        {
            if (_patterns.Exists(pattern => pattern.Expression.IsMatch(name)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Describes the patterns that match none of the names, for the output of a test.</summary>
    /// <param name="names">All names of all objects of the baseline.</param>
    /// <returns><see langword="null"/> when each pattern matches something.</returns>
    public string? DescribeUnmatched(IReadOnlyCollection<string> names)
    {
        var unmatched = _patterns.Where(pattern => !names.Any(pattern.Expression.IsMatch)).Select(pattern => $"'{pattern.Text}'").ToList();
        if (unmatched.Count == 0)
        {
            return null;
        }

        return $"ExcludeFromReset has {string.Join(", ", unmatched)}, which nothing in the baseline matches";
    }
}
