using Armadillo.Testing.Protocols;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Finds the collections that the stages of an aggregation read and write.</summary>
internal static class PipelineCollections
{
    /// <param name="pipeline">The stages; anything else has none.</param>
    public static IEnumerable<TableAccess> List(BsonValue? pipeline) =>
        (pipeline as BsonArray ?? []).OfType<BsonDocument>().SelectMany(stage => stage).SelectMany(ListOfStage);

    private static IEnumerable<TableAccess> ListOfStage(BsonElement stage) => stage switch
    {
        { Name: "$lookup" or "$graphLookup" or "$unionWith" } =>
            [.. Access(TableAccessKind.Read, stage.Value), .. List((stage.Value as BsonDocument)?.GetValue("pipeline", null))],
        { Name: "$out" or "$merge" } => Access(TableAccessKind.OtherWrite, stage.Value),
        { Name: "$facet", Value: BsonDocument facets } => facets.Values.SelectMany(List),
        _ => [],
    };

    private static IEnumerable<TableAccess> Access(TableAccessKind kind, BsonValue? target) => target switch
    {
        BsonString name => [new TableAccess(kind, name.Value)],
        BsonDocument options => Access(kind, options.FirstOrDefault(option => option.Name is "from" or "into" or "coll").Value),
        _ => [],
    };
}
