using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Dialects;
using Armadillo.Testing.Sweeps.Diagnoses;
using Armadillo.Testing.Sweeps.Tests.Verdicts;
using Armadillo.Testing.Tests.Protocols;

namespace Armadillo.Testing.Sweeps.Tests.Readers;

/// <summary>A simple reader gives a request a text and a footprint, and no statements.</summary>
public sealed class TextOnlyReaderTests
{
    [Theory]
    [InlineData("SELECT n FROM t WHERE id = 1", "UPDATE t SET n = # WHERE id = 1", true, "lost update of t.n", true)]
    [InlineData("SELECT `n` FROM `t` WHERE `id` = 'a'", "UPDATE `t` SET `n` = # WHERE `id` = 'a'", true, "lost update of t.n", true)]
    [InlineData("""find t { "_id" : 1 }""", """update t { "_id" : 1 } { "$set" : { "n" : # } }""", true, "lost update of t.n", false)]
    [InlineData("GET t:1", "SET t:1 #", false, "lost update of t", false)]
    public void A_request_without_statements_gets_its_diagnosis(string read, string write, bool dependsOnSchema, string title, bool isSql)
    {
        var race = new RunTrace([Step('A', read), Step('B', read), Step('B', write, "1"), Step('A', write, "1")]);

        var diagnosis = RaceDiagnoses.Find(new RaceEvidence(
            race, [Serial('A', 'B'), Serial('B', 'A')], [Sample.Told(200), Sample.Told(200)], new WrongRows(differences: null)));

        Assert.Equal((title, isSql), (diagnosis?.Title, diagnosis?.IsSql));

        RunTrace Serial(char first, char second) =>
            new([Step(first, read), Step(first, write, "1"), Step(second, read), Step(second, write, "2")]);

        ActionRequest Step(char action, string text, string? value = null)
        {
            var request = new ProtocolRequest(value is null ? RequestKind.Read : RequestKind.Write, text.Split(' ')[0])
            {
                Text = text.Replace("#", value),
                Footprint = new(["t"], value is null ? [] : ["t"]) { IsComplete = true, DependsOnSchema = dependsOnSchema },
            };
            return new ActionRequest(action, Transcript.Describe(request), new ProtocolResponse("ok") { HasEffect = value is not null });
        }
    }

    [Theory]
    [InlineData("""update a { "_id" : "b" } { "$set" : { "m" : true }, "$inc" : { "n" : 1 } }""", """Update a [_id="b"] m=true n""")]
    [InlineData("""update a { "_id" : 1 } { "_id" : 1, "n" : 5 }""", "Update a [_id=1] _id=1 n=5")]
    [InlineData("""delete a { "n" : { "$gt" : 1 }, "k" : "}" }""", "Delete a [+]")]
    public void A_printed_command_with_documents_has_its_conditions_and_values(string text, string expected)
    {
        var request = new ProtocolRequest(RequestKind.Write, "command")
        {
            Text = text,
            Footprint = new RequestFootprint(["a"], ["a"]) { DependsOnSchema = true },
        };

        Assert.Equal(expected, StatementText.OfTables(request.Statements));
    }

    [Fact]
    public void A_printed_call_of_a_routine_is_SQL_and_names_the_routine()
    {
        var request = Transcript.Describe(new ProtocolRequest(RequestKind.Write, "CALL settle") { Text = "EXEC settle 1" });

        Assert.True(request.IsSql);
        Assert.Equal(["settle"], FailureEvidence.ListTables(request));
    }

    [Fact]
    public void A_reader_that_fills_in_the_parameters_itself_provides_their_values()
    {
        var conversation = new SqlConversation(SqlDialect.DollarQuotes);

        conversation.AddBoundStatements("UPDATE t SET n = @n WHERE id = @id", isTruncated: false, "-- a\nUPDATE t SET n = 5 WHERE id = 1");

        Assert.Equal("Update t [id=1] n=5", StatementText.OfTables(conversation.EndRequest().Statements));
    }
}
