using System.Globalization;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Tests.Protocols;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

public sealed class SqlStatementTests
{
    [Theory]
    [InlineData("UPDATE \"Shop\".\"Users\" AS u SET \"A\" = 'x', b = u.b + 1 WHERE u.\"Id\" = -7", "Update Users [Id=-7] A=x b")]
    [InlineData("update t set a = '{\"b\": 1}'::jsonb where id = 1 or id = 2 returning a", "Update t [+] a={\"b\": 1}")]
    [InlineData("UPDATE t SET a = 'x'::text || a, b = b -1, c = 1.50, d = -1e-3", "Update t [] a b c=1.5 d=-1e-3")]
    [InlineData("UPDATE t SET a = (SELECT max(a) FROM u WHERE k = 2) WHERE k = 1", "Update t [k=1] a | Read u [k=2]")]
    [InlineData("WITH x AS (UPDATE v SET used = true WHERE c = 'a') INSERT INTO c VALUES (1)", "Update v [c=a] used=true | Insert c []")]
    [InlineData("INSERT INTO t (a, b) VALUES (1, now()) ON CONFLICT (a) DO UPDATE SET b = 2", "Insert t [] a=1 b")]
    [InlineData("INSERT INTO t (a) VALUES (1), (2)", "Insert t []")]
    [InlineData("INSERT INTO t SELECT * FROM u ON CONFLICT (a) DO UPDATE SET b = 2, c = 3", "Insert t [] | Read u []")]
    [InlineData("DELETE FROM t WHERE id = 3 AND (a = 1 OR a = 2)", "Delete t [id=3+]")]
    [InlineData("DELETE FROM t USING u WHERE u.id = 3", "Delete t [+] | Read u [+]")]
    [InlineData("SELECT 'UPDATE a SET b = 1' FROM t JOIN u ON t.id = u.id WHERE u.id = 1 FOR UPDATE", "Read t [+] | Read u [+]")]
    [InlineData("SELECT extract(year FROM born) FROM s.a, b, unnest(x) ORDER BY c, d", "Read a [] | Read b []")]
    [InlineData("COPY t (a) FROM STDIN; COPY u TO STDOUT", "OtherWrite t [] | Read u []")]
    [InlineData("TRUNCATE TABLE ONLY s.t, u RESTART IDENTITY", "OtherWrite t [] | OtherWrite u []")]
    [InlineData("CREATE TRIGGER x AFTER UPDATE OF a ON t; REVOKE ALL ON t FROM u", "")]
    public void A_statement_has_its_tables_conditions_and_values(string sql, string expected) =>
        Assert.Equal(expected, StatementText.OfTables(Read(sql).Statements));

    [Theory]
    [InlineData("UPDATE `t` SET `a` = \"x\" WHERE `id` = _utf8mb4'k\\'' AND v IS NULL; SELECT ROW_COUNT()", "Update t [id=k'+] a=x")]
    [InlineData("UPDATE t SET a = 1 # , b = 2\nWHERE id = 1", "Update t [id=1] a=1")]
    [InlineData("UPDATE \"t\" SET \"a\" = 'x' WHERE \"id\" = 1", "Update t [id=1] a=x")]
    [InlineData("DELETE `o` FROM `orders` AS `o` WHERE `o`.`id` = 1", "Delete orders [id=1]")]
    [InlineData("DELETE o.*, pay FROM s.orders o LEFT JOIN pay ON o.id = pay.id, u", "Delete orders [] | Delete pay [] | Read u []")]
    [InlineData("DELETE FROM p USING orders JOIN pay p USING (id) WHERE p.id = 1", "Delete pay [+] | Read orders [+]")]
    [InlineData("UPDATE orders o JOIN pay p ON o.id = p.id SET p.t = 1", "Update pay [] t=1 | Read orders []")]
    [InlineData("UPDATE IGNORE a, b SET a.x = 1, b.y = (SELECT 1 FROM c) WHERE a.id = 1", "Update a [+] | Update b [+] | Read c []")]
    [InlineData("UPDATE a JOIN (SELECT id FROM b) AS x USING (id) SET a.t = 1", "Update a [] t=1 | Read b []")]
    [InlineData("LOAD DATA LOCAL INFILE 'f' IGNORE INTO TABLE `pay` (id)", "OtherWrite pay []")]
    [InlineData("SET STATEMENT max_statement_time = 1 FOR REPLACE INTO pay VALUES (1)", "OtherWrite pay []")]
    [InlineData("SET STATEMENT a = 1 FOR; DELETE; UPDATE; DELETE FROM", "")]
    public void The_reader_names_the_dialect(string sql, string expected) =>
        Assert.Equal(expected, StatementText.OfTables(Read(sql, SqlDialect.Backticks).Statements));

    [Fact]
    public void Each_statement_of_a_batch_has_its_operation_and_its_source()
    {
        var statements = Read("BEGIN; -- tag\nDELETE FROM t; SELECT 1 FROM t FOR UPDATE; CALL settle(1); COMMIT").Statements;

        Assert.Equal(
            ["Begin True", "Write True", "Lock True", "Unknown False settle", "Commit True"],
            statements.Select(statement => $"{statement.Operation} {statement.AreTablesComplete} {statement.Routine}".TrimEnd()));
        Assert.Equal("-- tag\nDELETE FROM t", statements[1].Source);
    }

    [Theory]
    [InlineData("WITH a AS (SELECT 1), b(x, y) AS NOT MATERIALIZED (SELECT 2, 3) SELECT * FROM a, b", null)]
    [InlineData("WITH a AS (SELECT 1), b(x) AS (SELECT settle(1)) SELECT * FROM a, b", "settle()")]
    [InlineData("SELECT * FROM t, settle(id) AS (total int)", "settle()")]
    [InlineData("SELECT id, settle(id) AS total FROM t", "settle()")]
    public void The_column_list_of_a_common_table_expression_is_no_call(string sql, string? routine) =>
        Assert.Equal(routine, Assert.Single(Read(sql).Statements).Routine);

    [Theory]
    [InlineData("INSERT INTO t (a, b) OVERRIDING SYSTEM VALUE VALUES (f(1, 2), 'x'), (3, 'y') RETURNING 4", "a=1 a=2 b=x a=3 b=y =4")]
    [InlineData("SELECT 1 FROM t WHERE a <> 'x' AND b IN (2, 3) AND c->>'d' = lower('y') LIMIT 4", "=1 a=x b=2 b=3 =d d=y =4")]
    public void A_value_has_the_name_of_its_column(string sql, string expected) =>
        Assert.Equal(expected, StatementText.OfValues(Read(sql).Statements));

    [Fact]
    public void What_is_missing_of_a_statement_is_unknown()
    {
        var conversation = new SqlConversation(SqlDialect.DollarQuotes);
        conversation.AddPreparedStatements(
            "UPDATE t SET a = $1, b = $2 WHERE id = 1", isTruncated: true, [new("5"), StatementValue.Unknown]);

        var statements = conversation.EndRequest().Statements;

        Assert.Equal("Write False: Update t [?] a=5 b; ; a=5 b=? id=1\nUnknown False: ; ; ", StatementText.OfAll(statements));
    }

    [Fact]
    public void A_question_mark_gets_its_value_but_reports_do_not_show_it()
    {
        var conversation = new SqlConversation(SqlDialect.Backticks);
        conversation.AddPreparedStatements("UPDATE t /* ? */ SET a = '?', b = ?", isTruncated: false, [new("x") { IsString = true }]);

        var request = conversation.EndRequest();

        Assert.Equal("a=? b=x", StatementText.OfValues(request.Statements));
        Assert.Equal("UPDATE t /* ? */ SET a = '?', b = ?", request.Text);
        Assert.Equal("UPDATE t SET a = '?', b = ?", request.Statements[0].Outline);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Comments_spacing_quoting_case_width_and_parameters_do_not_change_the_statements(bool hasBackslashEscapes)
    {
        // Capitals are keywords, a colon marks a name, an at sign a value, and a star the columns of a query.
        string[] templates =
        [
            "SELECT * FROM :shop . :accounts WHERE :id = @ AND :owner = @ ORDER BY :id",
            "SELECT * FROM :accounts AS :a JOIN :cards ON :a . :id = :owner WHERE :a . :id IN ( @ , @ ) FOR UPDATE",
            "BEGIN ; UPDATE :accounts SET :note = @ , :n = :n + @ WHERE :id = @ ; COMMIT",
            "INSERT INTO :accounts ( :id , :note , :n ) VALUES ( @ , @ , @ ) ; DELETE FROM :cards WHERE :id = @ OR :n < @",
        ];
        for (var seed = 0; seed < 400; seed++)
        {
            var template = templates[seed % templates.Length];
            var values = SqlSpelling.CreateValues(new Random(seed), template.Count(character => character == '@'));
            var plain = new SqlSpelling(hasBackslashEscapes, random: null).Send(template, values);
            var varied = new SqlSpelling(hasBackslashEscapes, new Random(seed)).Send(template, values);

            var (expected, actual) = (StatementText.OfAll(plain.Statements), StatementText.OfAll(varied.Statements));

            Assert.Equal(values.Select(value => value.Text), varied.Statements.SelectMany(one => one.Values).Select(value => value.Text));
            Assert.True(expected.Equals(actual, StringComparison.OrdinalIgnoreCase), $"Seed {seed}: {varied.Text}\n{actual}\n{expected}");
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_statement_that_is_cut_anywhere_is_read_without_an_error(bool hasBackslashEscapes)
    {
        const string Sql = "WITH x AS (UPDATE \"v\" SET `u` = E'a\\'b', w = $t$;$t$ WHERE v.k = (-.1e-) RETURNING k) "
            + "INSERT INTO s.c (a, \"b\") VALUES (1, '') /* c */; DELETE FROM ONLY t, . WHERE = AND a.b. = $0 <> ? FROM \"\"";
        var pieces = Enumerable.Range(0, Sql.Length).SelectMany(cut => new[] { Sql[..cut], Sql[cut..] });

        var dialect = GetDialect(hasBackslashEscapes);
        var statements = pieces.SelectMany(piece => SqlStatements.Read(piece, isTruncated: false, dialect, parameters: []));

        Assert.All(statements, statement => Assert.NotNull(statement.Source));
    }

    [Fact]
    public void A_statement_with_thousands_of_subqueries_says_that_its_tables_are_incomplete()
    {
        var sql = $"SELECT 1 FROM t WHERE {string.Concat(Enumerable.Repeat("a IN (SELECT a FROM t WHERE ", 2000))}";

        var statement = Assert.Single(Read(sql).Statements);

        Assert.False(statement.AreTablesComplete);
        Assert.Equal(100, statement.Tables.Count);
    }

    [Fact]
    public void An_outline_keeps_the_table_and_the_filter_of_a_wide_query()
    {
        var columns = string.Join(", ", Enumerable.Range(0, 500).Select(number => $"a.column{number}"));

        var statement = Read($"-- tag\nSELECT {columns}\nFROM accounts AS a WHERE a.id = 1").Statements[0];

        Assert.Equal("SELECT … FROM accounts AS a WHERE a.id = 1", statement.Outline);
    }

    [Fact]
    public void Statements_are_read_once_and_only_on_demand()
    {
        var count = 0;
        var request = new ProtocolRequest(RequestKind.Read, "get")
        {
            ReadStatements = () => [new RequestStatement(StatementOperation.Read) { Source = $"{++count}" }],
        };

        Assert.Equal(0, count);
        Assert.Same(request.Statements, request.Statements);
        Assert.Equal(1, count);
    }

    [Fact]
    public void A_reader_that_fails_leaves_the_statement_unknown()
    {
        var request = new ProtocolRequest(RequestKind.Read, "get") { ReadStatements = () => throw new FormatException() };

        Assert.Equal(StatementOperation.Unknown, Assert.Single(request.Statements).Operation);
    }

    internal static ProtocolRequest Read(string sql, SqlDialect? dialect = null)
    {
        var conversation = new SqlConversation(dialect ?? SqlDialect.DollarQuotes);
        conversation.AddStatements(sql);
        return conversation.EndRequest();
    }

    private static SqlDialect GetDialect(bool hasBackslashEscapes) => hasBackslashEscapes ? SqlDialect.Backticks : SqlDialect.DollarQuotes;

    /// <summary>Writes a template in one of the ways that mean the same; without a generator, in the plainest.</summary>
    private sealed class SqlSpelling(bool hasBackslashEscapes, Random? random)
    {
        private readonly List<StatementValue> _parameters = [];

        public static List<StatementValue> CreateValues(Random random, int count) => [.. Enumerable.Range(0, count).Select(_ =>
            random.Next(3) switch
            {
                0 => new StatementValue((random.Next(-999, 999) / 4.0).ToString(CultureInfo.InvariantCulture)),
                1 => new StatementValue("NULL"),
                _ => new StatementValue(random.GetString("ab '\"`\\;?$1-#/*\n", random.Next(2) * 3000 + 5)) { IsString = true },
            })];

        public ProtocolRequest Send(string template, List<StatementValue> values)
        {
            var remaining = new Queue<StatementValue>(values);
            var words = template.Split(' ').Select(word => Blank() + word switch
            {
                "@" => Write(remaining.Dequeue()),
                "*" => string.Join(", ", Enumerable.Range(0, Choose(1, 400)).Select(number => $"column{number}")),
                [':', .. var name] => Choose(name, name.ToUpperInvariant(), hasBackslashEscapes ? $"`{name}`" : $"\"{name}\""),
                _ => Choose(word, word.ToLowerInvariant()),
            });
            var conversation = new SqlConversation(GetDialect(hasBackslashEscapes));
            conversation.AddPreparedStatements(string.Concat(words), isTruncated: false, _parameters);
            return conversation.EndRequest();
        }

        private string Blank() => Choose(
            " ", "\n\t ", " -- it's; a `tag` \"?\" $1\n", " /* FROM x; ' */ ", hasBackslashEscapes ? " # DELETE '\n" : " /* /* ; */ ' */ ");

        private string Write(StatementValue value)
        {
            if (Choose(false, true))
            {
                _parameters.Add(value);
                return hasBackslashEscapes ? "?" : $"${_parameters.Count}";
            }

            if (!value.IsString)
            {
                return Choose(value.Text!, value.Text!.Contains('.') ? $"{value.Text}00" : value.Text.ToLowerInvariant());
            }

            var escaped = value.Text!.Replace(@"\", @"\\").Replace("'", @"\'").Replace("\n", @"\n");
            return hasBackslashEscapes
                ? Choose($"'{escaped}'", $"_utf8mb4'{escaped}'", $"\"{escaped.Replace("\"", "\"\"")}\"")
                : Choose($"'{value.Text.Replace("'", "''")}'", $"E'{escaped}'", $"$tag${value.Text}$tag$");
        }

        private T Choose<T>(params T[] choices) => choices[random?.Next(choices.Length) ?? 0];
    }
}
