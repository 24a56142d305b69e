using Armadillo.ArangodEmulator.Tests.Cluster;
using Armadillo.ArangodEmulator.Tests.Processes;
using static Armadillo.ArangodEmulator.Tests.Processes.DataServer;

namespace Armadillo.ArangodEmulator.Tests.Search;

public abstract class ViewTests(OneCluster? cluster) : DatabaseTest(cluster)
{
    [Fact]
    public async Task A_view_is_stored_changed_and_dropped()
    {
        await Db.OkAsync("POST collection {'name':'c'}");
        await Db.OkAsync("POST view {'name':'v','type':'arangosearch','links':{'c':{'fields':{'t':{'analyzers':['text_en']}}}}}");

        AssertJson("'v'", (await Db.OkAsync("GET view"))["result"]![0]!["name"]);
        await Db.FailsAsync(409, 1207, "POST collection {'name':'v'}");
        await Db.FailsAsync(409, 1207, "POST view {'name':'c','type':'arangosearch'}");
        await Db.FailsAsync(404, 1203, "PATCH view/v/properties {'links':{'none':{}}}");
        await Db.FailsAsync(400, 10, "PATCH view/v/properties {'links':{'c':{'analyzers':['none']}}}");
        AssertJson("7", (await Db.OkAsync("PATCH view/v/properties {'commitIntervalMsec':7}"))["commitIntervalMsec"]);
        AssertJson("{'t':{'analyzers':['text_en']}}", (await Db.OkAsync("GET view/v/properties"))["links"]!["c"]!["fields"]);
        AssertJson("1000", (await Db.OkAsync("PUT view/v/properties {'links':{'c':{}}}"))["commitIntervalMsec"]);
        await Db.OkAsync("DELETE collection/c");
        AssertJson("{}", (await Db.OkAsync("GET view/v/properties"))["links"]);
        await Db.OkAsync("DELETE view/v");
        await Db.FailsAsync(404, 1203, "GET view/v");
    }

    [Fact]
    public async Task A_query_may_declare_a_view_but_not_read_it()
    {
        await Db.OkAsync("POST collection {'name':'c'}");
        await Db.OkAsync("POST view {'name':'v','type':'arangosearch','links':{'c':{}}}");

        AssertJson("[1]", (await Db.OkAsync("POST cursor {'query':'WITH v, c RETURN 1'}"))["result"]);
        await Db.FailsAsync(501, 9, "POST cursor {'query':'FOR d IN v RETURN d'}");
        await Db.FailsAsync(501, 9, "GET index?collection=c&withHidden=true");
        await Db.FailsAsync(404, 1203, "POST cursor {'query':'WITH missing RETURN 1'}");
    }

    [Fact]
    public async Task An_inverted_index_holds_its_analyzer_and_leaves_its_alias_when_it_is_dropped()
    {
        const string Index = "POST index?collection=c {'type':'inverted','name':'i','fields':['a',{'name':'b','analyzer':'grams'}]}";
        await Db.OkAsync("POST collection {'name':'c'}");
        await Db.OkAsync("POST analyzer {'name':'grams','type':'ngram','properties':{'min':2,'max':3,'preserveOriginal':true}}");
        AssertJson("true", (await Db.OkAsync(Index))["isNewlyCreated"]);
        AssertJson("false", (await Db.OkAsync(Index))["isNewlyCreated"]);
        await Db.OkAsync("POST view {'name':'v','type':'search-alias','indexes':[{'collection':'c','index':'i'}]}");
        await Db.OkAsync("POST document/c {'a':1}");

        AssertJson("'binary'", (await Db.OkAsync("GET analyzer/grams"))["properties"]!["streamType"]);
        AssertJson("[{'collection':'c','index':'i'}]", (await Db.OkAsync("GET view/v/properties"))["indexes"]);
        await Db.FailsAsync(409, 1200, "DELETE analyzer/grams");
        await Db.OkAsync("DELETE analyzer/grams?force=true");
        await Db.OkAsync("DELETE index/c/i");
        AssertJson("[]", (await Db.OkAsync("GET view/v/properties"))["indexes"]);
    }
}

public sealed class SingleServerViewTests() : ViewTests(null);

[Slow]
public sealed class ClusterViewTests(OneCluster cluster) : ViewTests(cluster), IClassFixture<OneCluster>;
