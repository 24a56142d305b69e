using System.Globalization;
using Armadillo.Testing.ArangoDb.Wire;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RequestFailures;

/// <summary>The errors with which a failure point can make ArangoDB fail, in any build.</summary>
/// <remarks>
/// A request that gets an error has no effect, and its stream transaction goes on. A query fails before its first write. In an array of
/// documents, a conflict or a violated constraint fails only the selected ones, and the status is that of success.
/// <para>
/// The errors of ArangoDB's writes ignore requests with <c>x-arango-async</c>. The library cannot reproduce a conflict or a violated
/// constraint in an ArangoDB import, in a request that uses <c>ignoreErrors</c> or <c>silent</c>, or in a request whose body is not plain
/// JSON. It forwards such a request unchanged, and fails the test.
/// </para>
/// </remarks>
/// <example><c>SetAsync(Requests.Writing("orders"), ArangoErrors.WriteConflict.Once())</c></example>
public static class ArangoErrors
{
    private const string PrimaryIndex = "in index primary of type primary over '_key'";

    /// <summary>
    /// 409 with the number 1200, or 412 if the write checks a revision. Writes get it, and never a commit. In the agency, it is the 412 of
    /// a write whose precondition has failed.
    /// </summary>
    public static Fail WriteConflict { get; } = Fail.With(new ArangoError(
        "write conflict", 409, ArangoError.Conflict, static statement => $"write-write conflict - {PrimaryIndex}{NameKey(statement)}")
    {
        Reach = ArangoErrorReach.Documents,
    });

    /// <summary>500 with the number 18. The begin of a stream transaction gets it, and a write outside of one.</summary>
    public static Fail LockTimeout { get; } =
        Fail.With(new ArangoError("lock timeout", 500, 18, static _ => "lock timeout") { Reach = ArangoErrorReach.Locks });

    /// <summary>
    /// 403 with the number 1004, as when a shard has too few replicas. Only writes get it. For a cluster with
    /// <c>--cluster.failed-write-concern-status-code 503</c>, use <c>Error(503, 1429, …)</c>.
    /// </summary>
    public static Fail WriteConcernNotMet { get; } =
        Fail.With(new ArangoError("write concern not met", 403, 1004, static _ => "read only") { Reach = ArangoErrorReach.Writes });

    /// <summary>503 with the number 503, as from a server that is starting or in maintenance. Any request gets it.</summary>
    public static Fail Unavailable { get; } = Fail.With(new ArangoError("unavailable", 503, 503, static _ => "service unavailable"));

    /// <summary>409 with the number 1210. Only writes get it, and no removal.</summary>
    /// <param name="index">The name of the violated persistent index. Default: the primary index.</param>
    /// <param name="fields">Its attributes, for the message. Default: its name.</param>
    public static Fail UniqueConstraint(string? index = null, params IReadOnlyList<string> fields)
    {
        ArgumentNullException.ThrowIfNull(fields);
        var attributes = string.Join(", ", fields.DefaultIfEmpty(index));
        return Fail.With(
            new ArangoError("unique constraint", 409, ArangoError.UniqueConstraint, Describe) { Reach = ArangoErrorReach.Documents });

        string Describe(RequestStatement statement) => index is null
            ? $"unique constraint violated - {PrimaryIndex}{NameKey(statement)}"
            : $"unique constraint violated - in index {index} of type persistent over '{attributes}'";
    }

    /// <summary>Any error, for a whole request. At a commit it aborts the transaction, unless its status is 503.</summary>
    /// <param name="status">The HTTP status, from 400 to 599.</param>
    /// <param name="number">The <c>errorNum</c>.</param>
    /// <param name="message">The <c>errorMessage</c>.</param>
    public static Fail Error(int status, int number, string message)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(status, 400);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(status, 599);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(number);
        ArgumentNullException.ThrowIfNull(message);
        return Fail.With(new ArangoError(string.Create(CultureInfo.InvariantCulture, $"error {number}"), status, number, _ => message));
    }

    private static string NameKey(RequestStatement statement)
    {
        var write = statement.Tables.FirstOrDefault(access => access.Kind != TableAccessKind.Read);
        var key = write?.Conditions.GetValueOrDefault(DocumentAccess.Key) ?? write?.Values.GetValueOrDefault(DocumentAccess.Key);
        return key is null ? "" : $"; conflicting key: {key}";
    }
}
