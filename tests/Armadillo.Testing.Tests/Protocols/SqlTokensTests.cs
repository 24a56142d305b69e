using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;

namespace Armadillo.Testing.Tests.Protocols;

public sealed class SqlTokensTests
{
    [Theory]
    [InlineData(false, "a --b\rc", "a c")]
    [InlineData(false, "a /* b /* c */ d */ e # f", "a e # f")]
    [InlineData(false, "a $x$ -- $x$ b E'\\'' $1", "a ? b ? ?")]
    [InlineData(true, "a -- b\rc\nd", "a d")]
    [InlineData(true, "a --b", "a - - b")]
    [InlineData(true, "a /* b /* c */ d # e", "a d")]
    [InlineData(true, "/*!40101 a */ /*M!100100 b */", "a * / b * /")]
    public void Comments_end_where_the_server_of_the_dialect_ends_them(bool isMySql, string sql, string expected) =>
        Assert.Equal(
            expected, string.Join(' ', Assert.Single(SqlTokens.Split(sql, isMySql ? SqlDialect.Backticks : SqlDialect.DollarQuotes))));
}
