using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Processes.DataServer;

namespace Armadillo.ArangodEmulator.Tests.Http;

/// <summary>The rarer entries of Conformance/api-options.txt.</summary>
public sealed class RequestOptionTests() : DatabaseTest(null)
{
    [Fact]
    public async Task An_import_replaces_prefixes_and_accepts_short_rows_on_request()
    {
        await Db.OkAsync("POST collection {'name':'e','type':3}");

        await Db.OkAsync(
            "POST import?collection=e&fromPrefix=w&overwriteCollectionPrefix=true&ignoreMissing=true ['_from','_to','x']\n['v/a','v/b']");

        AssertJson("[['w/a','v/b']]", (await Db.OkAsync("POST cursor {'query':'FOR d IN e RETURN [d._from, d._to]'}"))["result"]);
    }

    [Fact]
    public async Task The_limits_of_a_query_apply_or_are_refused_where_they_would_show()
    {
        const string Insert = "POST cursor {'query':'FOR i IN [1, 2, 2] INSERT { _key: TO_STRING(i) } INTO c','options':";
        await Db.OkAsync("POST collection {'name':'c'}");

        await Db.FailsAsync(500, 32, Insert + "{'maxTransactionSize':10}}");
        await Db.FailsAsync(501, 9, Insert + "{'intermediateCommitCount':1}}");
        await Db.FailsAsync(409, 1210, Insert + "{'intermediateCommitCount':100}}");
        AssertJson("0", (await Db.OkAsync("GET collection/c/count"))["count"]);
    }

    [Fact]
    public async Task A_filter_stays_in_its_place_if_the_rule_that_moves_it_is_off()
    {
        const string Query = "POST cursor {'query':'FOR a IN [null, [1]] FOR b IN a FILTER a RETURN b','options':{'optimizer':";

        await Db.FailsAsync(400, 1563, Query + "{'rules':['-all']}}}");
        AssertJson("[1]", (await Db.OkAsync(Query + "{'rules':['-all','+all']}}}"))["result"]);
    }

    [Fact]
    public async Task The_plan_cache_is_listed_only_while_it_is_empty()
    {
        await Db.OkAsync("POST cursor {'query':'RETURN 1','options':{'usePlanCache':true}}");
        await Db.FailsAsync(501, 9, "GET query-plan-cache");
        await Db.OkAsync("DELETE query-plan-cache");
        AssertJson("[]", await Db.OkAsync("GET query-plan-cache"));
    }

    [Fact]
    public async Task Clearing_the_jobs_includes_a_pending_one()
    {
        await Db.SendAsync(HttpMethod.Post, "/_api/cursor", """{"query":"RETURN SLEEP(3600)"}""", ("x-arango-async", "store"));
        Assert.Single((await Db.OkAsync("GET job/pending")).AsArray());
        await Db.OkAsync("DELETE job/all");
        AssertJson("[]", await Db.OkAsync("GET job/pending"));
    }

    [Fact]
    public async Task VelocyPack_is_refused()
    {
        var answer = await Db.SendAsync(HttpMethod.Post, "/_api/cursor", "\n", ("Content-Type", "application/x-velocypack"));

        Assert.Equal((501, 9L), (answer.Status, answer.ErrorNum));
    }
}
