using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Cleanup;

namespace Armadillo.Testing.ArangoDb.Tests.Cleanup;

/// <summary>Items that the checks find in recorded answers of real servers (3.12).</summary>
public sealed class DatabaseItemCheckConformanceTests
{
    [ConformanceFact]
    public void Views_are_listed_by_name() =>
        Assert.Equal(["demoView", "productsView", "reviewsView"], DatabaseItemCheck.ParseNames(ReadAnswer("RestViewGetAllViews_single")));

    [ConformanceFact]
    public void Graphs_are_listed_by_name() =>
        Assert.Equal(["social", "routeplanner"], DatabaseItemCheck.ParseGraphs(ReadAnswer("HttpGharialList_single"), "_system"));

    [ConformanceFact]
    public void Only_running_transactions_are_listed()
    {
        var answer = ReadAnswer("RestTransactionsGet_single");
        answer["transactions"]!.AsArray().Add(new JsonObject { ["id"] = "1", ["state"] = "committed" });

        Assert.Equal(["74784"], DatabaseItemCheck.ParseTransactions(answer, "_system"));
    }

    [ConformanceFact]
    public void Built_in_analyzers_are_not_leftovers()
    {
        var answer = ReadAnswer("RestAnalyzersGet_single");
        var own = ReadAnswer("RestAnalyzerPost_single");
        answer["result"]!.AsArray().Add(own.DeepClone());

        Assert.True(answer["result"]!.AsArray().Count > 10);
        Assert.Equal(["testAnalyzer"], DatabaseItemCheck.ParseAnalyzers(answer, "_system"));
        Assert.Empty(DatabaseItemCheck.ParseAnalyzers(answer, "shop"));
    }

    [ConformanceFact]
    public void Tasks_belong_to_one_database()
    {
        var answer = new JsonArray(ReadAnswer("RestTasksListOne_single").DeepClone(), ReadAnswer("RestTasksCreate_single").DeepClone());

        Assert.Equal(["testTask", "74621"], DatabaseItemCheck.ParseTasks(answer, "_system"));
        Assert.Empty(DatabaseItemCheck.ParseTasks(answer, "shop"));
        Assert.Empty(DatabaseItemCheck.ParseTasks(ReadAnswer("RestTasksListAll_single"), "_system"));
    }

    private static JsonNode ReadAnswer(string name)
    {
        var transcripts = ConformanceData.ReadJson("http-transcripts-3.12.json");
        var answer = transcripts[name]!["output"]!.ToString();
        return JsonNode.Parse(answer[(answer.IndexOf("\n\n", StringComparison.Ordinal) + 2)..])!;
    }
}
