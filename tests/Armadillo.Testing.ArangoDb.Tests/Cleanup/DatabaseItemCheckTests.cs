using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Cleanup;

namespace Armadillo.Testing.ArangoDb.Tests.Cleanup;

public sealed class DatabaseItemCheckTests
{
    [Fact]
    public void Views_are_listed_by_name() =>
        Assert.Equal(["open", "paid"], DatabaseItemCheck.ParseNames(Parse("""{"result":[{"id":"1","name":"open"},{"name":"paid"}]}""")));

    [Fact]
    public void Graphs_are_listed_by_name_or_else_by_key() =>
        Assert.Equal(["road", "rail"], DatabaseItemCheck.ParseGraphs(Parse("""{"graphs":[{"name":"road"},{"_key":"rail"}]}"""), "shop"));

    [Fact]
    public void Only_running_transactions_are_listed()
    {
        var response = Parse("""{"transactions":[{"id":"1","state":"committed"},{"id":"2","state":"running"}]}""");

        Assert.Equal(["2"], DatabaseItemCheck.ParseTransactions(response, "shop"));
    }

    [Fact]
    public void Built_in_analyzers_and_those_of_other_databases_are_not_leftovers()
    {
        var response = Parse("""{"result":[{"name":"identity"},{"name":"_system::shared"},{"name":"shop::words"}]}""");

        Assert.Equal(["words"], DatabaseItemCheck.ParseAnalyzers(response, "shop"));
        Assert.Equal(["shared"], DatabaseItemCheck.ParseAnalyzers(response, "_system"));
        Assert.Empty(DatabaseItemCheck.ParseAnalyzers(response, "library"));
    }

    [Fact]
    public void Tasks_belong_to_one_database()
    {
        var response = Parse("""[{"id":"backup","database":"_system"},{"id":"reminder","database":"shop"}]""");

        Assert.Equal(["reminder"], DatabaseItemCheck.ParseTasks(response, "shop"));
        Assert.Empty(DatabaseItemCheck.ParseTasks(response, "library"));
        Assert.Empty(DatabaseItemCheck.ParseTasks(Parse("[]"), "shop"));
    }

    [Fact]
    public void The_task_of_the_Foxx_queues_is_no_leftover()
    {
        var response = Parse("""
            [{"id":"foxx-queue-manager"},{"id":"71","command":"require('@arangodb/foxx/queues/manager').manage();"},{"id":"mine"}]
            """);

        Assert.Equal(["mine"], DatabaseItemCheck.ParseTasks(response, "_system"));
    }

    [Fact]
    public void A_transaction_that_every_database_lists_counts_once() =>
        Assert.Equal(["_system/1", "shop/2"], DatabaseItemCheck.ListEachOnce(["shop/1", "shop/2", "_system/1"]));

    private static JsonNode Parse(string json) => JsonNode.Parse(json)!;
}
