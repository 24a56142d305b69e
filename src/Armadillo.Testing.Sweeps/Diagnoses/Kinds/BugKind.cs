namespace Armadillo.Testing.Sweeps.Diagnoses;

/// <summary>A kind of bug, and its usual fix.</summary>
/// <param name="Section">The anchor of its section in the manual.</param>
/// <param name="SqlFix">The fix where the data is in an SQL database.</param>
/// <param name="OtherFix">The fix for other servers.</param>
internal sealed record BugKind(string Section, string SqlFix, string OtherFix)
{
    public const string Page = "docs/fixes.md";

    private const string JobFix =
        "store a failure state when the work throws, and let the claim expire (a lease), so that the job runs again";

    public static BugKind LostUpdate { get; } = new(
        "lost-update",
        "let the database compute the value (ExecuteUpdate), write only the columns that change, or add a concurrency token",
        "let the server compute the value, or write only if a version is unchanged");

    public static BugKind CheckBeforeInsert { get; } = new(
        "check-before-an-insert",
        "enforce the rule with a unique index or another constraint and handle its violation, or lock a common row before the check",
        "enforce the rule with a unique key and handle the duplicate, or take a lock before the check");

    public static BugKind CheckBeforeUpdate { get; } = new(
        "check-before-an-update",
        "repeat the check in the WHERE clause and treat 0 changed rows as a failed check, or add a concurrency token",
        "make the check a condition of the write, and treat a write that changes nothing as a failed check");

    public static BugKind WriteSkew { get; } = new(
        "write-skew",
        "lock a common row before the read (FOR UPDATE), or use a serializable transaction and retry it",
        "take a common lock before the read");

    /// <summary>The read has missed an insert, and <c>FOR UPDATE</c> locks no row that does not exist yet.</summary>
    public static BugKind WriteSkewOfNewRows { get; } = WriteSkew with
    {
        SqlFix = "add a unique index on what must not repeat and retry when it is violated, or use a serializable transaction and retry it",
        OtherFix = "add a unique key on what must not repeat and retry when it is violated, or take a common lock before the read",
    };

    public static BugKind StaleCache { get; } = new(
        "stale-cache",
        "put the version of the row into the key instead of evicting; an expiry only limits how long the value is stale",
        "put the version of the data into the key instead of evicting; an expiry only limits how long the value is stale");

    public static BugKind RepeatedWrite { get; } = new(
        "repeated-write",
        "choose an id before the first attempt, and store it under a unique index in the transaction of the write",
        "choose an id before the first attempt, and have the receiver ignore a second write with that id");

    public static BugKind SeparateWrites { get; } = new(
        "writes-without-one-transaction",
        "make the writes in one transaction (one SaveChanges, or BeginTransaction)",
        "make the writes in one transaction or script of that server");

    public static BugKind UnfinishedJob { get; } = new("unfinished-job", JobFix, JobFix);

    public static BugKind ErrorAfterCommit { get; } = new(
        "error-after-the-commit",
        "respond with a 5xx when the outcome is unknown, as after a broken connection; look for a catch or a filter that is too wide",
        "respond with a 5xx when the outcome is unknown, as after a broken connection; look for a catch or a filter that is too wide");

    public static BugKind SwallowedError { get; } = new(
        "swallowed-error",
        "let the error reach the caller as a 5xx; look for a catch that does not rethrow, or a result that is not checked",
        "let the error reach the caller as a 5xx; look for a catch that does not rethrow, or a result that is not checked");

    public static BugKind UnhandledConflict { get; } = new(
        "unhandled-conflict",
        "detect the conflict (DbUpdateException, the error code or the number of rows), and then retry, or respond with 409 or 404",
        "detect the conflict by its error code or its count, and then retry, or respond with 409 or 404");
}
