using Armadillo.Testing.ArangoDb.Migrations;

namespace Armadillo.Testing.ArangoDb.Tests.Migrations;

public sealed class AqlScriptTests
{
    [Theory]
    [InlineData("RETURN 'a;b'")]
    [InlineData("RETURN \"a\\\";b\"")]
    [InlineData("RETURN 'http://host/* no comment */'")]
    [InlineData("FOR d IN `a;b` RETURN d.´c;d´")]
    public void A_semicolon_or_a_comment_in_quotes_is_text(string query) =>
        Assert.Equal([new AqlQuery(query, 1), new AqlQuery("RETURN 2", 1)], AqlScript.Split($"{query};RETURN 2;;", "script"));

    [Theory]
    [InlineData("\n")]
    [InlineData("\r\n")]
    [InlineData("\r")]
    public void Comments_are_dropped_and_each_query_keeps_its_lines(string lineEnd)
    {
        var script = "// it's first; really\nRETURN/**/1; /* a;\nb */\nRETURN // two\n'x\ny' // end".ReplaceLineEndings(lineEnd);

        Assert.Equal([new AqlQuery("RETURN 1", 2), new AqlQuery("RETURN  \n'x\ny'", 4)], AqlScript.Split(script, "script"));
    }
}
