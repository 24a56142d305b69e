using Armadillo.ArangodEmulator.Queries.Strings;

namespace Armadillo.ArangodEmulator.Tests.Queries;

public sealed class CollationTests
{
    [Theory]
    [InlineData("C", "B a az aé z Ä ä")]
    [InlineData("de_DE.UTF-8", "a az aé B z Ä ä")]
    public void Without_ICU_other_characters_follow_those_of_ASCII(string lang, string expected) => Assert.Equal(
        expected.Split(' '),
        expected.Split(' ').Reverse().Order(new Collation("", "", lang, static () => null)));
}
