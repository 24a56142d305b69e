using Armadillo.Testing.Postgres.Confinement;

namespace Armadillo.Testing.Postgres.Tests.Confinement;

public sealed class SqlStatementTests
{
    private static readonly string[] _tokens =
        ["word", "a$b$", "$1", "'a;''b'", @"'\'", @"E'\';'", "\"a;\"\"b\"", "$$;$a$$$", "$é$;$$;$é$", "1 - 2", "3 / 4", "(x)"];

    private static readonly string[] _comments = ["-- it's; over\n", "--\r", "/* ; /* ' */ ; */\n", "/**/\r"];

    [Fact]
    public void Only_semicolons_outside_of_quotes_and_comments_end_a_statement()
    {
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var expected = Enumerable.Range(0, random.Next(1, 5)).Select(_ => CreateStatement(random)).ToList();

            Assert.Equal(expected, SqlStatement.Split(string.Join(';', expected.Select(statement => statement.Text))));
        }
    }

    [Fact]
    public void A_text_that_ends_anywhere_keeps_all_its_characters()
    {
        var sql = string.Join(";", _tokens.Concat(_comments));
        for (var length = 0; length <= sql.Length; length++)
        {
            Assert.Equal(sql[..length], string.Join(';', SqlStatement.Split(sql[..length]).Select(statement => statement.Text)));
        }
    }

    private static SqlStatement CreateStatement(Random random)
    {
        var tokens = random.GetItems(_tokens, random.Next(4));
        var (text, code) = ("", "");
        foreach (var token in tokens)
        {
            var comment = _comments[random.Next(_comments.Length)];
            text += token + comment;
            code += $"{token} {comment[^1]}";
        }

        return new SqlStatement(text, code.Trim());
    }
}
