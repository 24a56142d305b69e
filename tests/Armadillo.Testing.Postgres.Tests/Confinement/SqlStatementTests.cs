using Armadillo.Testing.Postgres.Confinement;

namespace Armadillo.Testing.Postgres.Tests.Confinement;

[NeedsNoServer]
public sealed class SqlStatementTests
{
    /// <summary>Each with its content if it is a string.</summary>
    private static readonly (string Text, string? Content)[] _tokens =
    [
        ("word", null), ("a$b$", null), ("$1", null), ("\"a;\"\"b\"", null), ("1 - 2", null), ("3 / 4", null), ("(x)", null),
        ("'a;''b'", "a;'b"), (@"'\'", @"\"), (@"E'\';'", "';"), ("$$;$a$$", ";$a"), ("$é$;$$;$é$", ";$$;"), ("$$$$", ""),
    ];

    private static readonly string[] _comments = ["-- it's; over\n", "--\r", "/* ; /* ' */ ; */\n", "/**/\r"];

    [Fact]
    public void Only_semicolons_outside_of_quotes_and_comments_end_a_statement()
    {
        var random = new Random(1);
        for (var round = 0; round < 500; round++)
        {
            var expected = Enumerable.Range(0, random.Next(1, 5)).Select(_ => CreateStatement(random)).ToList();

            var actual = SqlStatement.Split(string.Join(';', expected.Select(statement => statement.Text)));

            Assert.Equal(expected.Select(Describe), actual.Select(Describe));
        }
    }

    [Fact]
    public void A_text_that_ends_anywhere_keeps_all_its_characters()
    {
        var sql = string.Join(";", _tokens.Select(token => token.Text).Concat(_comments));
        for (var length = 0; length <= sql.Length; length++)
        {
            Assert.Equal(sql[..length], string.Join(';', SqlStatement.Split(sql[..length]).Select(statement => statement.Text)));
        }
    }

    private static string Describe(SqlStatement statement) => string.Join('|', [statement.Text, statement.Code, .. statement.Strings]);

    private static SqlStatement CreateStatement(Random random)
    {
        var tokens = random.GetItems(_tokens, random.Next(4));
        var (text, code) = ("", "");
        foreach (var token in tokens)
        {
            var comment = _comments[random.Next(_comments.Length)];
            text += token.Text + comment;
            code += $"{(token.Content is null ? token.Text : "''")} {comment[^1]}";
        }

        return new SqlStatement(text, code.Trim(), [.. tokens.Select(token => token.Content).OfType<string>()]);
    }
}
