using Armadillo.Testing.Protocols.Injection;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>A write conflict. The write runs, so that the server says whether it changes a document, and the abort undoes it.</summary>
internal sealed class WriteConflictError() : MongoError("write conflict")
{
    private const string Message = "Caused by :: Write conflict during plan execution and yielding is disabled. :: "
        + "Please retry your operation or multi-document transaction.";

    private static readonly string[] _bulkCounts = ["nInserted", "nModified", "nUpserted", "nDeleted"];

    protected override string? FindReasonToIgnore(ErrorSite site, SentCommand command)
    {
        if (command.Name is not ("insert" or "update" or "delete" or "findAndModify" or "bulkWrite"))
        {
            return "only a write of documents has a write conflict";
        }

        return command.IsInTransaction ? null : "outside of a transaction, the server retries a write after a conflict";
    }

    protected override MongoInjection Inject(ErrorSite site, SentCommand command) => new Injection(command);

    private sealed class Injection(SentCommand command) : MongoInjection(command)
    {
        private bool HasFailed => !IsResponseOk || Response.Contains("writeErrors") || Response.GetValue("nErrors", 0).ToBoolean();

        private bool HasChangedDocuments => Command.Name == "bulkWrite"
            ? _bulkCounts.Any(count => Response.GetValue(count, 0).ToBoolean())
            : CommandResponses.CountChanges(BsonFields.Read(Response.ToBson())) != 0;

        protected override IEnumerable<BsonDocument> Converse()
        {
            yield return Command.Body;
            if (HasFailed || !HasChangedDocuments)
            {
                yield break;
            }

            yield return Command.CreateAbort();
            FailCommand(new BsonDocument
            {
                { "errmsg", Message },
                { "code", 112 },
                { "codeName", "WriteConflict" },
                { "errorLabels", new BsonArray { "TransientTransactionError" } },
            });
        }
    }
}
