namespace Armadillo.Testing.MongoDb.Wire;

/// <summary>The labels that a member of a replica set adds to an error, by which drivers decide what to retry.</summary>
/// <remarks>
/// The rules are those of https://github.com/mongodb/mongo/blob/master/src/mongo/db/error_labels.cpp. The codes are those that
/// <c>failCommand</c> labels on MongoDB 8.3.
/// </remarks>
internal static class ErrorLabels
{
    public const string RetryableWrite = "RetryableWriteError";

    private const int InternalTransactionNotSupported = 358;

    private static readonly int[] _retryable =
        [6, 7, 89, 91, 134, 189, 262, 317, 358, 384, 402, 407, 412, 453, 462, 9001, 10107, 11600, 11602, 13435, 13436, 50915];

    private static readonly int[] _transient = [24, 112, 239, 246, 250, 251, 267, 272];
    private static readonly int[] _resumable = [.. _retryable, 133, 234];
    private static readonly int[] _nonResumable = [280, 286];
    private static readonly int[] _overloaded = [433, 449, 450, 462];

    public static IEnumerable<string> Find(int code, SentCommand command, bool isChangeStream)
    {
        var isWithinTransaction = command is { IsInTransaction: true, Name: not ("commitTransaction" or "abortTransaction") };
        var isRetryable = _retryable.Contains(code);
        if ((command.IsInTransaction && _transient.Contains(code))
            || (isWithinTransaction && isRetryable && code != InternalTransactionNotSupported))
        {
            yield return "TransientTransactionError";
        }
        else if (isRetryable && !isWithinTransaction && command.Body.Contains("txnNumber"))
        {
            yield return RetryableWrite;
        }
        else if (isChangeStream && _resumable.Contains(code))
        {
            yield return "ResumableChangeStreamError";
        }

        if (_nonResumable.Contains(code))
        {
            yield return "NonResumableChangeStreamError";
        }

        if (_overloaded.Contains(code))
        {
            yield return "SystemOverloadedError";
        }
    }
}
