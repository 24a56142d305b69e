using System.Text.RegularExpressions;

namespace Armadillo.Testing.ArangoDb.Records;

/// <summary>
/// Recognizes the values of <c>_rev</c>. A revision is a hybrid logical clock with six bits in each character: the Unix time in
/// milliseconds, and then a counter.
/// </summary>
/// <remarks>The manual promises no format. The clock is confirmed for 3.10 in https://github.com/arangodb/arangodb/pull/18188.</remarks>
internal static partial class Revisions
{
    private const string Alphabet = "-_ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
    private const int CounterBits = 20;

    /// <summary>A word such as <c>_attachment</c> has the form of a revision too, but not the time of this test run.</summary>
    private static readonly TimeSpan _maxDistance = TimeSpan.FromDays(1);

    /// <summary>Returns the positions of the revisions that a server has generated around a time.</summary>
    public static IEnumerable<Range> Find(string text, DateTimeOffset now) =>
        from match in Candidate().Matches(text)
        where Math.Abs(GetUnixMilliseconds(match.Value) - now.ToUnixTimeMilliseconds()) < _maxDistance.TotalMilliseconds
        select match.Index..(match.Index + match.Length);

    private static long GetUnixMilliseconds(string revision)
    {
        var clock = revision.Aggregate(UInt128.Zero, (sum, digit) => (sum << 6) + (uint)Alphabet.IndexOf(digit, StringComparison.Ordinal));
        return (long)(clock >> CounterBits);
    }

    [GeneratedRegex("(?<![A-Za-z0-9_-])[A-Za-z0-9_-]{11}(?![A-Za-z0-9_-])")]
    private static partial Regex Candidate();
}
