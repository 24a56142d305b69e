using System.Globalization;
using Armadillo.Testing.Protocols.Injection;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Any error of a whole command, which does not run.</summary>
internal sealed class CommandError(int code, string message, string[] labels)
    : MongoError(string.Create(CultureInfo.InvariantCulture, $"error {code}"))
{
    protected override MongoInjection Inject(ErrorSite site, SentCommand command) => new Injection(command, new BsonDocument
    {
        { "errmsg", message },
        { "code", code },
        { "errorLabels", new BsonArray(labels), labels.Length > 0 },
    });

    private sealed class Injection(SentCommand command, BsonDocument error) : MongoInjection(command)
    {
        protected override IEnumerable<BsonDocument> Converse()
        {
            // The ping fetches the times that every response has.
            yield return Command.IsInTransaction ? Command.CreateAbort() : Command.CreateCommand("ping", 1, "admin");
            FailCommand(error);
        }
    }
}
