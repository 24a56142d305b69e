using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Postgres.Wire;
using Armadillo.Testing.Protocols;

namespace Armadillo.Testing.RequestFailures;

/// <summary>The errors with which a failure point can make PostgreSQL fail, also behind PgBouncer.</summary>
/// <remarks>
/// The server fails for real, so the transaction is aborted, the rest of a batch is skipped, and a failed commit has rolled back. The
/// statement itself does not run, and so uses no value of a sequence. The server's log shows a missing cursor
/// <c>armadillo_failure_point</c>. See https://www.postgresql.org/docs/current/errcodes-appendix.html.
/// </remarks>
/// <example><c>SetAsync(Requests.Commit, PostgresErrors.SerializationFailure.Times(2))</c></example>
public static class PostgresErrors
{
    /// <summary>40P01, <c>deadlock_detected</c>.</summary>
    public static Fail Deadlock { get; } = Fail.With(new PostgresError("deadlock", "40P01", static _ => "deadlock detected")
    {
        Hint = "See server log for query details.",
    });

    /// <summary>40001, <c>serialization_failure</c>.</summary>
    public static Fail SerializationFailure { get; } = Fail.With(new PostgresError("serialization failure", "40001", DescribeConflict));

    /// <summary>55P03, <c>lock_not_available</c>, as after <c>lock_timeout</c>.</summary>
    public static Fail LockTimeout { get; } = Fail.With(LockTimeoutQuestion.Error);

    /// <summary>57014, <c>query_canceled</c>, as after <c>statement_timeout</c>. It comes at once, and never at a commit.</summary>
    public static Fail StatementTimeout { get; } = Fail.With(
        new PostgresError("statement timeout", "57014", static _ => "canceling statement due to statement timeout")
        {
            AffectsCommits = false,
        });

    /// <summary>25006, <c>read_only_sql_transaction</c>, as in a read-only session. Only writes get it.</summary>
    /// <remarks>
    /// A function, a lock or <c>nextval</c> runs in a session that really is read-only, so the server decides.
    /// <para>
    /// These get the error although the server might allow them: a write to a temporary table; <c>EXPLAIN</c> of a write; <c>CALL</c> and
    /// <c>DO</c> outside of a transaction; a function in a batch without a transaction, if an unselected write follows; a routine from a
    /// client that sends Flush. A read-only session of PostgreSQL allows a few things that a replica refuses, such as <c>LOCK</c> and
    /// <c>pg_notify</c>.
    /// </para>
    /// </remarks>
    public static Fail ReadOnly { get; } = Fail.With(new PostgresError("read only", "25006", DescribeRefusedWrite)
    {
        AffectsReads = false,
        AffectsCommits = false,
        IsReadOnly = true,
    });

    /// <summary>53100, <c>disk_full</c>, as when a table or a temporary file cannot grow.</summary>
    public static Fail DiskFull { get; } = Fail.With(
        new PostgresError("disk full", "53100", static _ => "could not extend file \"base/0/0\": No space left on device")
        {
            Hint = "Check free disk space.",
        });

    /// <summary>53300, <c>too_many_connections</c>. Only a <see cref="Requests.Login"/> gets it.</summary>
    public static Fail TooManyConnections { get; } =
        RefuseLogin("too many connections", "53300", static _ => "sorry, too many clients already");

    /// <summary>28P01, <c>invalid_password</c>. Only a <see cref="Requests.Login"/> gets it.</summary>
    public static Fail WrongPassword { get; } =
        RefuseLogin("wrong password", "28P01", static login => $"password authentication failed for user \"{login.Subjects[0]}\"");

    /// <summary>57P03, <c>cannot_connect_now</c>, as from a starting server. Only a <see cref="Requests.Login"/> gets it.</summary>
    public static Fail StartingUp { get; } = RefuseLogin("starting up", "57P03", static _ => "the database system is starting up");

    /// <summary>23505, <c>unique_violation</c>. Inserts and updates get it, and commits, as with a deferred constraint.</summary>
    /// <param name="constraint">The name of the constraint or index, which drivers show as <c>ConstraintName</c>.</param>
    /// <param name="detail">The detail, for example <c>Key (email)=(a@example.com) already exists.</c> Default: none.</param>
    /// <remarks>The error gets the schema of its table from the server.</remarks>
    public static Fail UniqueViolation(string constraint, string? detail = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(constraint);
        ThrowIfHasZero(constraint, nameof(constraint));
        ThrowIfHasZero(detail, nameof(detail));
        var message = $"duplicate key value violates unique constraint \"{constraint}\"";
        return Fail.With(new PostgresError("unique violation", "23505", _ => message)
        {
            Constraint = constraint,
            Detail = detail,
            NeedsDuplicate = true,
            AffectsReads = false,
        });
    }

    /// <summary>Any error. One at a login, or one that ends a session, such as 57P01, is fatal and closes the connection.</summary>
    /// <param name="sqlState">The code of five digits or capital letters.</param>
    /// <param name="message">The message.</param>
    /// <param name="constraint">The name of the violated constraint. Default: none.</param>
    public static Fail Error(string sqlState, string message, string? constraint = null)
    {
        ArgumentNullException.ThrowIfNull(sqlState);
        ArgumentException.ThrowIfNullOrEmpty(message);
        ThrowIfHasZero(message, nameof(message));
        ThrowIfHasZero(constraint, nameof(constraint));
        if (sqlState.Length != 5 || !sqlState.All(character => char.IsAsciiDigit(character) || char.IsAsciiLetterUpper(character)))
        {
            throw new ArgumentException($"'{sqlState}' is no SQLSTATE, which has five digits or capital letters.", nameof(sqlState));
        }

        return Fail.With(new PostgresError($"error {sqlState}", sqlState, _ => message) { Constraint = constraint });
    }

    private static Fail RefuseLogin(string name, string sqlState, Func<RequestStatement, string> getMessage) =>
        Fail.With(new PostgresError(name, sqlState, getMessage) { RefusedRoles = StatementRoles.Login });

    private static string DescribeConflict(RequestStatement statement) =>
        statement.Tables.Any(access => access.Kind is TableAccessKind.Update or TableAccessKind.Delete)
            ? "could not serialize access due to concurrent update"
            : "could not serialize access due to read/write dependencies among transactions";

    private static string DescribeRefusedWrite(RequestStatement statement)
    {
        var verb = statement.Tables.FirstOrDefault(access => access.Kind != TableAccessKind.Read)?.Kind switch
        {
            TableAccessKind.Insert => "INSERT",
            TableAccessKind.Update => "UPDATE",
            TableAccessKind.Delete => "DELETE",
            _ => "this statement",
        };
        return $"cannot execute {verb} in a read-only transaction";
    }

    private static void ThrowIfHasZero(string? text, string parameter)
    {
        if (text?.Contains('\0', StringComparison.Ordinal) == true)
        {
            throw new ArgumentException("The protocol of PostgreSQL has no zero character in a text.", parameter);
        }
    }
}
