using System.Text.Json.Nodes;
using Armadillo.ArangodEmulator.Databases;
using Armadillo.ArangodEmulator.Search;

namespace Armadillo.ArangodEmulator.Tests.Search;

public sealed class AnalyzerValuesTests
{
    [Theory]
    [InlineData("text", """{"locale":"en_US.utf-8","stopwords":["a"],"edgeNgram":{"min":3,"max":8}}""", null)]
    [InlineData("collation", """{"locale":"de@collation=phonebook"}""", null)]
    [InlineData("aql", """{"queryString":"RETURN UPPER(@param)"}""", null)]
    [InlineData("geopoint", """{"latitude":["lat"],"longitude":["lng"]}""", null)]
    [InlineData("norm", """{"locale":"en","case":"small"}""", 400)]
    [InlineData("pipeline", """{"pipeline":[{"type":"stem","properties":{"locale":"no such locale"}}]}""", 501)]
    [InlineData("ngram", """{"min":3,"max":2,"preserveOriginal":true}""", 501)]
    [InlineData("aql", """{"queryString":"RETRUN @param"}""", 501)]
    [InlineData("aql", """{"queryString":"FOR u IN users RETURN u.name"}""", 501)]
    [InlineData("classification", """{"model_location":"/models/a.bin"}""", 501)]
    public void Only_properties_that_are_known_to_be_valid_are_accepted(string type, string properties, int? status)
    {
        var error = Record.Exception(() => AnalyzerProperties.Read(type, JsonNode.Parse(properties)!.AsObject()));

        Assert.Equal(status, ((DataError?)error)?.Status);
    }
}
