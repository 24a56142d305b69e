using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Tests.Kits;

public sealed class ResetExclusionsTests
{
    [Theory]
    [InlineData("qrtz_*", "QRTZ_jobs", true)]
    [InlineData("qrtz_*", "my_qrtz_jobs", false)]
    [InlineData("a*c*e", "ab\ncde", true)]
    [InlineData("*", "", true)]
    [InlineData("a.b", "a_b", false)]
    [InlineData("a?", "ab", false)]
    [InlineData("*a?", "ba?", true)]
    [InlineData(@"a\*", @"a\b", true)]
    [InlineData(@"*a\b", @"xa\b", true)]
    [InlineData("a<>\"", "a<>\"", true)]
    public void Only_the_star_is_a_wildcard(string pattern, string name, bool isExcluded) =>
        Assert.Equal(isExcluded, new ResetExclusions([pattern]).Contains(name));

    [Fact]
    public void A_pattern_needs_little_memory()
    {
        var patterns = Enumerable.Range(1, 200).Select(tenant => $"tenant{tenant}:*").ToList();
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.True(new ResetExclusions(patterns).Contains("tenant200:cart"));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, patterns.Count * 4096);
    }
}
