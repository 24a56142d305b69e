using Armadillo.ArangodEmulator.Tests.Cluster;
using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Processes.DataServer;

namespace Armadillo.ArangodEmulator.Tests.Documents;

/// <summary>What decides whether and how a document is written.</summary>
public abstract class WriteRuleTests(OneCluster? cluster) : DatabaseTest(cluster)
{
    [Fact]
    public async Task Invalid_keys_and_ends_of_edges_are_rejected()
    {
        await Db.OkAsync("POST collection {'name':'c'}");
        await Db.OkAsync("POST collection {'name':'e','type':3}");

        await Db.FailsAsync(400, 1221, "POST document/c {'_key':null}");
        await Db.FailsAsync(400, 1221, "POST cursor {'query':'INSERT { _key: null } INTO c'}");
        AssertJson("1227", (await Db.OkAsync("POST document/c [1]"))[0]!["errorNum"]);
        foreach (var id in (string[])["v/a/b", "v/", "/a", "v/a b", "1v/a"])
        {
            await Db.FailsAsync(400, 1233, $"POST document/e {{'_from':'v/a','_to':'{id}'}}");
        }
    }

    [Fact]
    public async Task A_number_is_stored_as_an_integer_of_64_bits_or_as_a_double()
    {
        await Db.OkAsync("POST collection {'name':'c'}");
        await Db.OkAsync("POST document/c {'_key':'a','n':[33.333333333333333333333333333,9007199254740993,2.50]}");

        Assert.Equal("[33.333333333333336,9007199254740993,2.5]", (await Db.OkAsync("GET document/c/a"))["n"]!.ToJsonString());
    }

    [Fact]
    public async Task Only_a_higher_external_version_is_written()
    {
        await Db.OkAsync("POST collection {'name':'c'}");
        var first = await Db.OkAsync("POST document/c {'_key':'a','v':5}");

        await Db.OkAsync("PATCH document/c/a?versionAttribute=v {'v':4}");
        await Db.OkAsync("PUT document/c/a?versionAttribute=v {'v':5.9}");
        await Db.OkAsync("POST document/c?versionAttribute=v&overwriteMode=update {'_key':'a','v':1}");
        await Db.OkAsync(
            "POST cursor {'query':'FOR d IN c UPDATE d WITH { v: 2 } IN c OPTIONS { versionAttribute: @v }','bindVars':{'v':'v'}}");

        AssertJson($"'{first["_rev"]}'", (await Db.OkAsync("GET document/c/a"))["_rev"]);
        AssertJson("6", (await Db.OkAsync("PATCH document/c/a?versionAttribute=v&returnNew=true {'v':6}"))["new"]!["v"]);
        AssertJson("-1", (await Db.OkAsync("PATCH document/c/a?versionAttribute=v&returnNew=true {'v':-1}"))["new"]!["v"]);
    }

    [Fact]
    public async Task A_response_names_no_document_that_was_not_written()
    {
        await Db.OkAsync("POST collection {'name':'c'}");
        AssertJson("{}", await Db.OkAsync("POST document/c?silent=true [{'_key':'a'}]"));

        AssertJson("null", (await Db.OkAsync("POST document/c?overwriteMode=ignore&returnNew=true {'_key':'a'}"))["new"]);
        AssertJson(
            "[{'error':true,'errorNum':1200,'errorMessage':'conflict, _rev values do not match'}]",
            await Db.OkAsync("DELETE document/c?ignoreRevs=false [{'_key':'a','_rev':'_aaaaaaa---'}]"));
        await Db.FailsAsync(412, 1200, "PATCH document/c/a?ignoreRevs=false {'_rev':'_aaaaaaa---'}");
    }

    [Theory]
    [InlineData("padded", 1, "^[0-9a-f]{16}$")]
    [InlineData("padded", 2, "^[0-9a-f]{16}$")]
    [InlineData("uuid", 2, "^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$")]
    public async Task A_key_generator_has_its_form_and_no_increment(string type, int shards, string pattern)
    {
        await Db.FailsAsync(400, 10, $"POST collection {{'name':'c','keyOptions':{{'type':'{type}','increment':2}}}}");
        await Db.OkAsync($"POST collection {{'name':'c','numberOfShards':{shards},'keyOptions':{{'type':'{type}'}}}}");

        Assert.All((await Db.OkAsync("POST document/c [{},{}]")).AsArray(), made => Assert.Matches(pattern, $"{made!["_key"]}"));
    }

    [Fact]
    public async Task A_unique_array_index_holds_each_element_once()
    {
        await Db.OkAsync("POST collection {'name':'c'}");
        await Db.OkAsync("POST index?collection=c {'type':'persistent','fields':['tags[*]'],'unique':true,'storedValues':['x']}");
        await Db.OkAsync("POST index?collection=c {'type':'persistent','fields':['lines[*].n'],'unique':true,'deduplicate':false}");
        await Db.OkAsync("POST document/c {'_key':'a','tags':[1,1,{'a':1,'b':2}],'lines':[{'n':1}]}");
        await Db.OkAsync("POST document/c {'tags':[]}");
        await Db.OkAsync("POST document/c {'tags':1}");

        await Db.FailsAsync(409, 1210, "POST document/c {'tags':[2,1.0]}");
        await Db.FailsAsync(409, 1210, "POST document/c {'tags':[{'b':2,'a':1}]}");
        await Db.FailsAsync(409, 1210, "POST document/c {'lines':[{'n':1}]}");
        await Db.FailsAsync(409, 1210, "POST document/c {'lines':[{'n':2},{'n':2}]}");
        await Db.OkAsync("PATCH document/c/a {'tags':[3]}");
        await Db.OkAsync("POST document/c {'tags':[2,1]}");
    }

    [Fact]
    public async Task A_schema_of_draft_4_applies_to_every_kind_of_write_but_a_restore()
    {
        const string Rule = "{'properties':{'n':{'minimum':0,'exclusiveMinimum':true,'const':7}},'additionalProperties':false}";
        await Db.OkAsync($"POST collection {{'name':'c','schema':{{'message':'bad n','rule':{Rule}}}}}");
        await Db.OkAsync("POST document/c {'_key':'a','n':1}");

        await Db.FailsAsync(400, 1620, "PATCH document/c/a {'n':0}");
        await Db.FailsAsync(400, 1620, "POST cursor {'query':'INSERT { other: 1 } INTO c'}");
        AssertJson("'bad n'", (await Db.OkAsync("POST document/c [{'n':0}]"))[0]!["errorMessage"]);
        AssertJson("1", (await Db.OkAsync("POST import?collection=c&type=array [{'n':0},{'n':2}]"))["errors"]);
        await Db.OkAsync("POST document/c?isRestore=true {'_key':'b','n':0}");
        await Db.OkAsync("PUT collection/c/properties {'schema':null}");
        await Db.OkAsync("POST document/c {'n':0}");
    }

    [Fact]
    public async Task A_schema_counts_code_points()
    {
        await Db.OkAsync("POST collection {'name':'c','schema':{'rule':{'properties':{'t':{'minLength':2,'maxLength':2}}}}}");

        await Db.OkAsync(@"POST document/c {'t':'\r\n'}");
        await Db.FailsAsync(400, 1620, @"POST document/c {'t':'a\r\n'}");
        await Db.FailsAsync(400, 1620, @"POST document/c {'t':'\ud83d\ude00'}");
    }

    [Fact]
    public async Task The_end_of_a_pattern_allows_no_line_break()
    {
        await Db.OkAsync(@"POST collection {'name':'c','schema':{'rule':{'properties':{'t':{'pattern':'^[$]\\$\\d+$'}}}}}");

        await Db.OkAsync("POST document/c {'t':'$$1'}");
        await Db.FailsAsync(400, 1620, @"POST document/c {'t':'$$1\n'}");
    }

    [Fact]
    public async Task The_level_of_a_schema_chooses_the_writes_that_it_checks()
    {
        await Db.OkAsync("POST collection {'name':'c'}");
        await Db.OkAsync("POST document/c [{'_key':'good','n':1},{'_key':'bad'}]");

        await Db.OkAsync("PUT collection/c/properties {'schema':{'level':'strict','rule':{'required':['n']}}}");
        await Db.FailsAsync(400, 1620, "PUT document/c/bad {}");
        await Db.OkAsync("PUT collection/c/properties {'schema':{'level':'moderate','rule':{'required':['n']}}}");
        await Db.OkAsync("PUT document/c/bad {}");
        await Db.FailsAsync(400, 1620, "PUT document/c/good {}");
        await Db.OkAsync("PUT collection/c/properties {'schema':{'level':'new','rule':{'required':['n']}}}");
        await Db.OkAsync("PUT document/c/good {}");
        await Db.FailsAsync(400, 1620, "POST document/c {}");
    }
}

[Trait("Server", "Any")]
public sealed class SingleServerWriteRuleTests() : WriteRuleTests(null)
{
    [Fact]
    [Trait("Server", "Emulator")]
    public async Task A_reference_that_cannot_be_resolved_refuses_every_write()
    {
        await Db.OkAsync("POST collection {'name':'c','schema':{'rule':{'properties':{'v':{'allOf':[{'$ref':'#/missing'}]}}}}}");

        await Db.FailsAsync(501, 9, "POST document/c {'v':1}");
        await Db.FailsAsync(501, 9, "POST document/c {'v':2}");
    }

    [Theory]
    [InlineData("{'rule':1}")]
    [InlineData("{'rule':{},'level':'lax'}")]
    [InlineData("{'rule':{'type':'text'}}")]
    [InlineData("{'rule':{'allOf':[{'$ref':'#'}]}}")]
    [Trait("Server", "Emulator")]
    public Task An_invalid_schema_is_rejected(string schema) =>
        Db.FailsAsync(400, 1621, $"POST collection {{'name':'c','schema':{schema}}}");
}

[Slow]
public sealed class ClusterWriteRuleTests(OneCluster cluster) : WriteRuleTests(cluster), IClassFixture<OneCluster>
{
    [Fact]
    public async Task A_query_with_a_wrong_shard_key_misses_the_document()
    {
        await Db.OkAsync("POST collection {'name':'c','numberOfShards':3,'shardKeys':['t']}");
        await Db.OkAsync("POST document/c {'t':1}");

        await Db.FailsAsync(404, 1202, "POST cursor {'query':'FOR d IN c UPDATE { _key: d._key, t: 2 } WITH { n: 1 } IN c'}");
        await Db.FailsAsync(404, 1202, "POST cursor {'query':'FOR d IN c REMOVE { _key: d._key, t: 2 } IN c'}");
        AssertJson(
            "[1]", (await Db.OkAsync("POST cursor {'query':'FOR d IN c REMOVE { _key: d._key, t: 1 } IN c RETURN OLD.t'}"))["result"]);
    }

    [Fact]
    public async Task The_options_of_a_new_collection_take_effect_or_are_refused()
    {
        await Db.FailsAsync(500, 1487, "POST collection {'name':'c','replicationFactor':9}");
        await Db.OkAsync("POST collection?enforceReplicationFactor=false&waitForSyncReplication=false {'name':'c','replicationFactor':9}");
        await Db.FailsAsync(501, 9, "POST collection {'name':'smart','isSmart':true}");
        await Db.FailsAsync(501, 9, "POST collection {'name':'d','schema':{'rule':{'patternProperties':{'.*':{}}}}}");
    }
}
