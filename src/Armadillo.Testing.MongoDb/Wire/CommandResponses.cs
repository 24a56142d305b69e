using System.Globalization;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>Reads errors and counts from the fields of a response.</summary>
internal static class CommandResponses
{
    /// <summary>Returns how many documents a command has changed; null when its response does not say so.</summary>
    public static long? CountChanges(OrderedDictionary<string, object> fields)
    {
        if (fields.GetValueOrDefault("lastErrorObject") is byte[] outcome)
        {
            return BsonFields.Read(outcome).GetValueOrDefault("n") as long?;
        }

        var name = fields.ContainsKey("nModified") && !fields.ContainsKey("upserted") ? "nModified" : "n";
        return fields.ContainsKey("nInserted") ? null : fields.GetValueOrDefault(name) as long?;
    }

    /// <param name="fields">The fields of the response.</param>
    /// <param name="count">The number of changed documents; null for a read.</param>
    /// <param name="isTruncated">Whether the end of the response is missing, so that its documents cannot be counted.</param>
    public static ProtocolResponse Read(OrderedDictionary<string, object> fields, long? count, bool isTruncated)
    {
        if (FindCode(ListWriteErrors(fields).FirstOrDefault() ?? fields) is { } code)
        {
            return new ProtocolResponse($"error {code}") { ErrorCode = code };
        }

        var cursor = BsonFields.Read(fields.GetValueOrDefault("cursor") as byte[]);
        if ((cursor.GetValueOrDefault("firstBatch") ?? cursor.GetValueOrDefault("nextBatch")) is byte[] batch)
        {
            count = isTruncated ? null : BsonFields.Read(batch).Count;
        }

        var text = count switch
        {
            null => "ok",
            1 => "1 document",
            _ => string.Create(CultureInfo.InvariantCulture, $"{count} documents"),
        };
        return new ProtocolResponse(text) { RowCount = count };
    }

    /// <summary>Returns the outcome of each statement of a batch in which some have failed; otherwise none.</summary>
    public static StatementOutcome[] ReadBatch(OrderedDictionary<string, object> fields, ProtocolRequest request, bool isOrdered)
    {
        // The writes have happened, so this is no error of the response, which sweeps would take for a refusal.
        if (fields.GetValueOrDefault("writeConcernError") is byte[] concern && !fields.ContainsKey("writeErrors"))
        {
            return [.. request.Statements.Select(_ => new StatementOutcome(FindCode(BsonFields.Read(concern)), RowCount: null))];
        }

        if (!fields.ContainsKey("writeErrors") || request.Statements.Count == 1)
        {
            return [];
        }

        var outcomes = Enumerable.Repeat(StatementOutcome.Uncounted, request.Statements.Count).ToArray();
        foreach (var error in ListWriteErrors(fields))
        {
            if (error.GetValueOrDefault("index") is not long index || index >= outcomes.Length)
            {
                return [];
            }

            outcomes[index] = new StatementOutcome(FindCode(error), RowCount: null);
            if (isOrdered)
            {
                return outcomes[..((int)index + 1)];
            }
        }

        return outcomes;
    }

    private static IEnumerable<OrderedDictionary<string, object>> ListWriteErrors(OrderedDictionary<string, object> fields) =>
        BsonFields.Read(fields.GetValueOrDefault("writeErrors") as byte[]).Values.OfType<byte[]>().Select(error => BsonFields.Read(error));

    private static string? FindCode(OrderedDictionary<string, object> fields) =>
        (fields.GetValueOrDefault("code") as long?)?.ToString(CultureInfo.InvariantCulture);
}
