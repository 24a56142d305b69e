using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.MongoDb.Wire;

namespace Armadillo.Testing.RequestFailures;

/// <summary>The errors with which a failure point can make MongoDB refuse a command.</summary>
/// <remarks>Each error aborts the transaction of its command. An unacknowledged write gets none.</remarks>
/// <example><c>SetAsync(Requests.Writing("orders"), MongoDbErrors.DuplicateKey())</c></example>
public static class MongoDbErrors
{
    /// <summary>
    /// 112, <c>WriteConflict</c>, with the label <c>TransientTransactionError</c>. Only a command that changes a document within a
    /// transaction gets it, because the server retries other writes by itself.
    /// </summary>
    public static Fail WriteConflict { get; } = Fail.With(new WriteConflictError());

    /// <summary>
    /// 11000, <c>DuplicateKey</c>: a write error of an insert or an update, or the failure of a <c>findAndModify</c>. The earlier writes of
    /// a batch run, and so do the later ones if it is unordered.
    /// </summary>
    /// <remarks>
    /// A selected update gets the error even if it would match no document or leave the key unchanged. A batch of updates above 64 KiB
    /// counts as one statement. <c>MongoClient.BulkWrite</c>, <c>$merge</c> and <c>$out</c> are not supported, and unacknowledged writes
    /// get no errors. With the name of an index, the user needs the privilege <c>find</c> or <c>listIndexes</c>.
    /// </remarks>
    /// <param name="indexName">
    /// The name of a unique index of the collection, for example <c>email_1</c>. The test fails if there is none. The default is the index
    /// of <c>_id</c>, which only inserts and upserts can violate.
    /// </param>
    /// <param name="documentIndex">
    /// The position of the document that fails, because an insert is one statement however many documents it has. Shorter inserts pass.
    /// Default: 0, the first.
    /// </param>
    public static Fail DuplicateKey(string indexName = DuplicateKeyError.IdIndex, int documentIndex = 0)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(indexName);
        ArgumentOutOfRangeException.ThrowIfNegative(documentIndex);
        return Fail.With(new DuplicateKeyError(indexName, documentIndex));
    }

    /// <summary>Any error with which the server refuses a whole command before it runs.</summary>
    /// <param name="code">The error code, for example 50 for an exceeded time limit.</param>
    /// <param name="message">The message.</param>
    /// <param name="labels">
    /// The labels that make a driver retry, for example <c>RetryableWriteError</c>. Default: those that the server adds.
    /// A commit that the server labels as retryable keeps its transaction.
    /// </param>
    public static Fail Error(int code, string message, params IReadOnlyList<string> labels)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(code);
        ArgumentException.ThrowIfNullOrWhiteSpace(message);
        ArgumentNullException.ThrowIfNull(labels);
        return Fail.With(new CommandError(code, message, [.. labels]));
    }
}
