using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Records;
using Armadillo.Testing.ArangoDb.Wire;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Sweeps;
using Armadillo.Testing.Tests.Protocols;

namespace Armadillo.Testing.ArangoDb.Tests.Wire;

public sealed class ArangoProtocolTests
{
    private const string InTransaction = "x-arango-trx-id: 17\r\n";

    private readonly ProtocolReader _reader = new ArangoProtocol().CreateReader();

    [Theory]
    [InlineData("GET /_db/shop/_api/document/users/a%20b", "", "Read users [_key=a b]")]
    [InlineData("POST /_api/document/users", """{"_key":"a","b":{"c":"x"},"d":[1]}""", "Insert users [] _key=a b.c=x d=[ 1 ]")]
    [InlineData("POST /_api/document?collection=users", """[{"n":1},{"n":-2.50}]""", "Insert users [] n=1 | Insert users [] n=-2.5")]
    [InlineData("POST /_api/document/users?overwriteMode=update", """{"_key":"a","n":1}""", "Update users [_key=a] n=1")]
    [InlineData("PATCH //_api//document/users/a", """{"_key":"a","_rev":"r","n":1}""", "Update users [_key=a] n=1")]
    [InlineData("PUT /_api/document/users/a?ignoreRevs=false", """{"_rev":"r","n":1}""", "Update users [_key=a+] n=1")]
    [InlineData("PATCH /_api/document/users", """[{"_key":"a","n":1},{"n":2}]""", "Update users [_key=a] n=1 | Update users [?] n=2")]
    [InlineData("DELETE /_api/document/users", """["users/a",{"_key":"b"}]""", "Delete users [_key=a] | Delete users [_key=b]")]
    [InlineData("PUT /_api/document/users?onlyget=true", """["a"]""", "Read users [_key=a]")]
    [InlineData("PUT /_api/collection/users/truncate", "", "Delete users []")]
    [InlineData("GET /_arango/v0/_db/shop/_api/document/users/a", "", "Read users [_key=a]")]
    [InlineData("GET /_db/shop/_arango/v0/_api/document/users/a", "", "Read users [_key=a]")]
    [InlineData("PATCH /_api/gharial/g/vertex/users/a", """{"n":1}""", "Update users [_key=a] n=1")]
    [InlineData("POST /_api/transaction", """{"action":"function () {}"}""", "")]
    public void A_request_for_documents_has_its_collection_keys_and_values(string line, string body, string expected) =>
        Assert.Equal(expected, StatementText.OfTables(Send(line, body).Statements));

    [Theory]
    [InlineData("FOR u IN users FILTER u.home.city == 'x' && 1 == u['n'] RETURN u", "Read users [home.city=x n=1+]")]
    [InlineData("FOR u IN users FILTER u.a == 1 OR u.a == 2 RETURN u", "Read users [+]")]
    [InlineData(
        "FOR u IN users FOR o IN orders FILTER o.user == u._key FILTER u._id == 'users/a' RETURN o",
        "Read users [_key=a+] | Read orders [+]")]
    [InlineData("FOR u IN users RETURN (FOR o IN orders FILTER u.n == 1 RETURN o)", "Read users [] | Read orders []")]
    [InlineData("LET all_ = [1] FOR n IN all_ COLLECT k = n INTO g RETURN { k, g, size: LENGTH(orders) }", "Read orders []")]
    [InlineData("RETURN [DOCUMENT('users/a'), DOCUMENT(users, 'b')]", "Read users [_key=a] | Read users [_key=b]")]
    [InlineData("INSERT { n: 1, at: DATE_NOW() } INTO users RETURN NEW", "Insert users [] n=1 at")]
    [InlineData("UPDATE 'a' WITH { n: 1, m: 1 IN [1] } IN users OPTIONS { waitForSync: true }", "Update users [_key=a] n=1 m")]
    [InlineData("REPLACE { _key: 'a', _rev: 'r', n: 1 } IN users", "Update users [_key=a+] n=1")]
    [InlineData("FOR u IN users FILTER u._key == 'a' UPDATE u WITH { n: u.n + 1 } IN users", "Update users [_key=a] n")]
    [InlineData("LET u = DOCUMENT('users', 'a') UPDATE u._key WITH { n: 2 } IN users", "Update users [_key=a] n=2")]
    [InlineData("FOR u IN users FILTER u.n == 1 REMOVE u._key IN orders", "Read users [n=1] | Delete orders [?]")]
    [InlineData("UPSERT { name: 'a' } INSERT { n: 1 } UPDATE { n: OLD.n + 1 } IN users", "Update users [name=a] n")]
    public void A_query_has_its_collections_conditions_and_values(string query, string expected) =>
        Assert.Equal(expected, StatementText.OfTables(Query(query).Statements));

    [Theory]
    [InlineData("FOR u IN users /* UPDATE */ FILTER u.`remove` == 'insert' RETURN u", RequestKind.Read, true)]
    [InlineData("LET a = '\\'' /**/ LET b = 1REMOVE 'a' IN users // '", RequestKind.Write, true)]
    [InlineData("FOR v IN 1..2 OUTBOUND 'users/a' knows RETURN v", RequestKind.Read, false)]
    [InlineData("FOR u IN users RETURN DOCUMENT(u.friend)", RequestKind.Read, false)]
    [InlineData("RETURN shop::price(1)", RequestKind.Write, false)]
    [InlineData("RETURN call('shop' + x, 1)", RequestKind.Write, false)]
    public void A_query_is_a_read_and_has_a_footprint_only_if_its_words_prove_it(string query, RequestKind kind, bool hasFootprint)
    {
        var request = Query(query);

        Assert.Equal((kind, kind == RequestKind.Write, hasFootprint), (request.Kind, request.MayHaveEffect, request.Footprint is not null));
    }

    [Fact]
    public void Comments_spacing_quoting_case_width_and_parameters_do_not_change_the_statement()
    {
        // Capitals are keywords, a colon marks a name, # a collection, an at sign a value, and a star a list of attributes.
        string[] templates =
        [
            "FOR :u IN #users FILTER :u . :name == @ AND :u . :n > @ RETURN { * }",
            "FOR :u IN #users FILTER @ == :u . :name UPDATE :u WITH { :note : @ , :n : :u . :n + @ } IN #users",
            "UPSERT { :name : @ } INSERT { :n : @ } UPDATE { :note : @ } IN #users",
            "INSERT { :name : @ , :home : { :city : @ } } INTO #users",
        ];
        for (var seed = 0; seed < Matrix.Choose(usual: 100, inMatrix: 400); seed++)
        {
            var template = templates[seed % templates.Length];

            var (plain, varied) = (Spell(template, seed, variation: null), Spell(template, seed, new Random(seed)));

            Assert.NotEmpty(plain.Statements[0].Tables);
            Assert.Equal(StatementText.OfAll(plain.Statements), StatementText.OfAll(varied.Statements));
        }
    }

    [Fact]
    public void A_query_that_is_cut_anywhere_is_read_without_an_error()
    {
        const string Text = "FOR a, b IN @@c FILTER a.x == -1.5e+ && (a['y'] ANY == \"\\u00\") LET d = DOCUMENT(c, @k) /* */ "
            + "UPSERT FILTER {a} INSERT { [a]: , b: {} } UPDATE d WITH { `e`: 1 } IN c REMOVE ) IN @@c UPDATE IN c DOCUMENT() // }";
        foreach (var piece in Enumerable.Range(0, Text.Length).SelectMany(cut => new[] { Text[..cut], Text[cut..] }))
        {
            var request = Query(piece, new JsonObject { ["@c"] = "c", ["k"] = new JsonArray("a") });

            Assert.Equal(piece, Assert.Single(request.Statements).Source);
        }
    }

    [Fact]
    public void A_query_with_thousands_of_subqueries_has_no_footprint()
    {
        var request = Query(string.Concat(Enumerable.Repeat("FOR u IN users FILTER u.n IN (", 2_000)));

        Assert.Null(request.Footprint);
        Assert.False(Assert.Single(request.Statements).AreTablesComplete);
    }

    [Fact]
    public void A_write_that_shares_its_query_with_a_heartbeat_is_told_by_its_attributes()
    {
        var housekeeping = new Housekeeping();
        housekeeping.Learn(Patch("isAlive"), new ProtocolResponse("1 document") { HasEffect = true });

        Assert.True(housekeeping.Resembles(Patch("isAlive")));
        Assert.False(housekeeping.Resembles(Patch("isPaid")));

        WireRequest Patch(string attribute)
        {
            var request = Query("UPDATE 'a' WITH @patch IN workers", new JsonObject { ["patch"] = new JsonObject { [attribute] = true } });
            var pattern = new RequestPattern("db", request.Name, request.Pattern);
            return new WireRequest(1, 1, pattern, request.Kind) { Original = request, HasResponse = true, MayHaveEffect = true };
        }
    }

    [Fact]
    public void Only_the_commit_of_a_stream_transaction_is_an_effect()
    {
        ProtocolRequest[] requests =
        [
            Send("POST /_api/transaction/begin", """{"collections":{"write":["users"]}}"""),
            Send("GET /_api/document/users/a", "", InTransaction),
            Send("POST /_api/document/users", "{}", InTransaction),
            Send("POST /_api/cursor", """{"query":"REMOVE 'a' IN orders"}""", InTransaction),
            Send("POST /_api/import?collection=logs", "[]", InTransaction),
            Send("PUT /_api/transaction/17"),
            Send("DELETE /_api/transaction/17"),
        ];

        Assert.Equal(
            ["Begin Write ", "Read None 17", "Write Write 17", "Write Write 17", "! Write None ", "! Commit Commit 17", "Rollback None 17"],
            requests.Select(one =>
                $"{(one.MayHaveEffect ? "! " : "")}{one.Statements[0].Operation} {one.TransactionRole} {one.TransactionId}"));
        Assert.Equal(["orders", "users"], requests[^2].Footprint!.Writes);
        Assert.NotEqual(requests[^2].Pattern, Send("PUT /_api/transaction/18").Pattern);
    }

    [Fact]
    public void A_further_batch_of_a_cursor_is_a_read_also_with_doubled_slashes()
    {
        var request = Send("POST /_db/shop/_api//cursor/123");

        Assert.Equal((RequestKind.Read, "POST /_db/shop/_api/cursor/*"), (request.Kind, request.Name));
    }

    [Theory]
    [InlineData(null, 202, "{}", "! 202")]
    [InlineData(null, 412, """{"errorNum":1200}""", "! error 1200")]
    [InlineData(null, 503, "", "! error 503")]
    [InlineData("RETURN 1", 201, """{"result":[1],"hasMore":false}""", "1 document")]
    [InlineData("REMOVE 'a' IN c", 201, """{"hasMore":false,"extra":{"stats":{"writesExecuted":2}}}""", "! 2 documents")]
    [InlineData("REMOVE 'a' IN c", 201, """{"hasMore":false,"extra":{"stats":{"writesExecuted":0}}}""", "! 0 documents")]
    [InlineData("REMOVE 'a' IN c", 201, """{"hasMore":true,"extra":{"stats":{"writesExecuted":0}}}""", "! 201")]
    [InlineData("REMOVE 'a' IN c", 201, "not JSON", "! 201")]
    [InlineData("REMOVE 'a' IN c", 409, """{"errorNum":1200}""", "! error 1200")]
    [InlineData("RETURN a::b()", 201, """{"hasMore":false,"extra":{"stats":{"writesExecuted":0}}}""", "! 201")]
    public void A_response_has_its_error_or_its_count_and_any_write_is_an_effect(string? query, int status, string body, string expected)
    {
        var request = query is null ? Send("PATCH /_api/document/c/a", "{}") : Query(query);
        var bytes = Encoding.UTF8.GetBytes($"HTTP/1.1 {status} X\r\nContent-Length: {body.Length}\r\n\r\n{body}");

        var responses = bytes.Select(one =>
        {
            ReadOnlySpan<byte> data = [one];
            return _reader.ReadResponse(ref data, request);
        }).ToList();

        var response = Assert.Single(responses.OfType<ProtocolResponse>());
        Assert.Equal(expected, $"{(response.HasEffect ? "! " : "")}{response.Text}");
    }

    [Theory]
    [InlineData("\"_d04B0I6--A\"", "_d04B0I6--A")]
    [InlineData("old=_d04B5q----&new=_d05kSfK--_", "_d04B5q---- _d05kSfK--_")]
    [InlineData("_attachment x_d04B0I6--A _hV2oH_y---", "")]
    public void A_revision_has_the_time_of_the_run(string text, string expected)
    {
        // The revisions are from responses that a real server gave on this day.
        var now = new DateTimeOffset(2022, 3, 9, 12, 0, 0, TimeSpan.Zero);

        Assert.Equal(expected, string.Join(' ', Revisions.Find(text, now).Select(range => text[range])));
    }

    private ProtocolRequest Spell(string template, int seed, Random? variation)
    {
        var (random, parameters) = (new Random(seed), new JsonObject());
        var words = template.Split(' ').Select(word => Choose(" ", "\n\t", " // it's a REMOVE\n", " /* \" FOR x IN y */ ") + word switch
        {
            "@" when random.Next(2) == 0 => Write(random.Next(-99, 99) / 4.0),
            "@" => Write(random.GetString("ab '\"`\\@/*é\n", (random.Next(2) * 3000) + 5)),
            "*" => string.Join(", ", Enumerable.Range(0, Choose(1, 400)).Select(number => $"a{number}: u.a{number}")),
            ['#', .. var name] when Choose(false, true) => Bind($"@c{parameters.Count}", name),
            [':' or '#', _, ..] => Choose(word[1..], $"`{word[1..]}`", $"´{word[1..]}´"),
            "AND" => Choose(word, "&&"),
            _ => Choose(word, word.ToLowerInvariant()),
        });
        return Query(string.Concat(words), parameters);

        string Write(JsonNode value)
        {
            if (Choose(false, true))
            {
                return Bind($"p{parameters.Count}", value);
            }

            var isString = value.GetValueKind() == JsonValueKind.String;
            return Choose(value.ToJsonString(), isString ? $"'{$"{value}".Replace(@"\", @"\\").Replace("'", @"\'")}'" : $"{value}");
        }

        string Bind(string name, JsonNode value)
        {
            parameters[name] = value;
            return $"@{name}";
        }

        T Choose<T>(params T[] choices) => choices[variation?.Next(choices.Length) ?? 0];
    }

    private ProtocolRequest Query(string query, JsonObject? parameters = null) =>
        Send("POST /_api/cursor", new JsonObject { ["query"] = query, ["bindVars"] = parameters }.ToJsonString());

    private ProtocolRequest Send(string line, string body = "", string headers = "")
    {
        var length = Encoding.UTF8.GetByteCount(body);
        ReadOnlySpan<byte> data = Encoding.UTF8.GetBytes($"{line} HTTP/1.1\r\n{headers}Content-Length: {length}\r\n\r\n{body}");
        return _reader.ReadRequest(ref data)!;
    }
}
