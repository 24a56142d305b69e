using Armadillo.Testing.Protocols.Injection;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Decides which writes of a command violate a unique index.</summary>
internal sealed class DuplicateKeyError(string indexName, int documentIndex) : MongoError($"duplicate key in {indexName}")
{
    public const string IdIndex = "_id_";

    public override bool FailsStatementsSeparately(ErrorSite site) => Read(site) is { ContinuesAfterError: true };

    protected override string? FindReasonToIgnore(ErrorSite site, SentCommand command) => command.Name switch
    {
        "insert" when documentIndex >= command.Items.Count => $"it has too few documents for the {nameof(documentIndex)}",
        "findAndModify" when command.Body.GetValue("remove", false).ToBoolean() => "a deletion has no duplicate key",
        "update" or "findAndModify" when ListFailingItems(site, command) is [] => "only an upsert can repeat an _id; name another index",
        "insert" or "update" or "findAndModify" or "bulkWrite" => null,
        _ => "only an insert, an update or a findAndModify gets a duplicate key",
    };

    protected override MongoInjection Inject(ErrorSite site, SentCommand command)
    {
        if (command.Name == "bulkWrite")
        {
            throw new NotSupportedException("the writes of a client's bulk write cannot be selected, unlike those of a collection's");
        }

        return new DuplicateKeyInjection(command, indexName, ListFailingItems(site, command));
    }

    private List<int> ListFailingItems(ErrorSite site, SentCommand command)
    {
        if (command.Name == "insert")
        {
            return [documentIndex];
        }

        if (site.Request.NewStatements.Count == command.Items.Count)
        {
            return [.. site.Indexes.Where(index => CanViolate(command.Items[index]))];
        }

        // The reader takes a long batch for one statement.
        return [.. command.Items.Index().Where(entry => CanViolate(entry.Item)).Select(entry => entry.Index).Take(1)];
    }

    private bool CanViolate(BsonDocument update) => indexName != IdIndex || update.GetValue("upsert", false).ToBoolean();
}
