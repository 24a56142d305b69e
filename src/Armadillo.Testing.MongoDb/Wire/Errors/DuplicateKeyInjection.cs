using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>
/// Makes some writes of a command invalid, so that the server runs or skips the others by its own rules, and turns their errors into
/// duplicate keys.
/// </summary>
/// <param name="command">The command.</param>
/// <param name="indexName">The unique index.</param>
/// <param name="positions">The positions of the failing writes in <see cref="SentCommand.Items"/>.</param>
internal sealed class DuplicateKeyInjection(SentCommand command, string indexName, List<int> positions) : MongoInjection(command)
{
    /// <summary>The server accepts it neither in a filter nor in an <c>_id</c>.</summary>
    private const string UnknownOperator = "$armadillo_failure_point";

    private const int Unauthorized = 13;

    protected override IEnumerable<BsonDocument> Converse()
    {
        var pattern = new BsonDocument("_id", 1);
        if (indexName != DuplicateKeyError.IdIndex)
        {
            yield return Command.CreateCommand("listIndexes", Command.Collection, Command.Database);
            if (Response.GetValue("code", 0) == Unauthorized)
            {
                // A custom role often allows only find, insert, update and remove.
                var find = new BsonDocument { { "find", Command.Collection }, { "hint", indexName } };
                yield return Command.CreateCommand("explain", find, Command.Database).Add("verbosity", "queryPlanner");
            }

            pattern = ReadKeyPattern();
        }

        if (pattern is null)
        {
            yield return Command.Body;
            yield break;
        }

        yield return CreateSubstitute();
        RewriteErrors(new UniqueIndex(indexName, pattern));
        if (WasInjected && Command.IsInTransaction)
        {
            var response = Response;
            yield return Command.CreateAbort();
            Response = response;
        }
    }

    /// <summary>Returns the unique index that a stage of a plan, or one below it, scans.</summary>
    private static BsonDocument? FindUniqueScan(BsonDocument stage) => stage.GetValue("isUnique", false).ToBoolean()
        ? stage["keyPattern"].AsBsonDocument
        : stage.Values.OfType<BsonDocument>().Select(FindUniqueScan).FirstOrDefault(pattern => pattern is not null);

    private BsonDocument? ReadKeyPattern()
    {
        if (!IsResponseOk)
        {
            Problem = $"the index '{indexName}' of {Command.Collection} was not found: {Response.GetValue("errmsg", "")}";
            return null;
        }

        if (Response.TryGetValue("queryPlanner", out var planner))
        {
            var scanned = FindUniqueScan(planner["winningPlan"].AsBsonDocument);
            Problem = scanned is null ? $"the index '{indexName}' of {Command.Collection} is not unique" : null;
            return scanned;
        }

        var indexes = Response["cursor"]["firstBatch"].AsBsonArray.OfType<BsonDocument>()
            .Where(index => index.GetValue("unique", false).ToBoolean())
            .ToDictionary(index => index["name"].AsString, index => index["key"].AsBsonDocument);
        if (!indexes.TryGetValue(indexName, out var pattern))
        {
            var names = string.Join(", ", indexes.Keys.Prepend(DuplicateKeyError.IdIndex));
            Problem = $"{Command.Collection} has no unique index '{indexName}'. It has: {names}";
        }

        return pattern;
    }

    private BsonDocument CreateSubstitute()
    {
        var field = Command.Name switch
        {
            "insert" => "_id",
            "update" => "q",
            _ => "query",
        };
        var substitute = Command.Copy();
        foreach (var position in positions)
        {
            substitute.Items[position][field] = new BsonDocument(UnknownOperator, 1);
        }

        return substitute.Body;
    }

    private void RewriteErrors(UniqueIndex index)
    {
        if (Command.Name == "findAndModify" && $"{Response.GetValue("errmsg", "")}".Contains(UnknownOperator, StringComparison.Ordinal))
        {
            FailCommand(index.DescribeViolation(Command, position: 0).Add("codeName", "DuplicateKey"));
            return;
        }

        foreach (var error in (Response.GetValue("writeErrors", null) as BsonArray ?? []).OfType<BsonDocument>())
        {
            var position = error["index"].ToInt32();
            if (positions.Contains(position))
            {
                error.Merge(index.DescribeViolation(Command, position), overwriteExistingElements: true);
                WasInjected = true;
            }
        }
    }
}
