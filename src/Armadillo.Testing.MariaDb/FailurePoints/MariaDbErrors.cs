using System.Globalization;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.MariaDb.Wire;
using Armadillo.Testing.Protocols;
using Armadillo.Testing.Protocols.Injection;

namespace Armadillo.Testing.RequestFailures;

/// <summary>The errors with which a failure point can make MariaDB or MySQL fail.</summary>
/// <remarks>
/// An error undoes its statement and skips the rest of a batch. A deadlock, and any error at a commit, rolls back the whole transaction.
/// The statement itself does not run, and so uses no value of <c>AUTO_INCREMENT</c>.
/// See https://mariadb.com/kb/en/mariadb-error-code-reference/.
/// <para>
/// The library cannot reproduce the state after an error at a statement within a compound statement, or after a deadlock in an XA
/// transaction. It forwards such a request unchanged, and fails the test. MariaDB and MySQL keep one connection for an administrator. While
/// it is free, they refuse others after the login, as <c>TooManyConnections</c> does. Otherwise they refuse before it, as
/// <c>TooManyConnectionsAtGreeting</c> does.
/// </para>
/// </remarks>
/// <example><c>SetAsync(Requests.Writing("orders"), MariaDbErrors.Deadlock.Once())</c></example>
public static class MariaDbErrors
{
    /// <summary>The protocol allows a message of this many bytes.</summary>
    private const int MaxMessageLength = 512;

    /// <summary>1213, <c>ER_LOCK_DEADLOCK</c>. It rolls back the transaction.</summary>
    public static Fail Deadlock { get; } = Fail.With(
        new MariaDbError("deadlock", 1213, "40001", static _ => "Deadlock found when trying to get lock; try restarting transaction"));

    /// <summary>1205, <c>ER_LOCK_WAIT_TIMEOUT</c>. The transaction goes on, as it does without <c>innodb_rollback_on_timeout</c>.</summary>
    public static Fail LockWaitTimeout { get; } = Fail.With(LockTimeoutQuestion.Error);

    /// <summary>1290, <c>ER_OPTION_PREVENTS_STATEMENT</c>, as on a server with <c>read_only</c>. Writes and their commits get it.</summary>
    /// <remarks>
    /// Outside of a transaction, a routine runs in a session that really is read-only, so the server decides.
    /// <para>
    /// These get the error although the server might allow them: a write to a temporary table; a routine within a transaction, or in a
    /// batch with other writes. A routine's own handler sees error 1792 instead of 1290.
    /// </para>
    /// </remarks>
    public static Fail ReadOnly { get; } =
        Fail.With(new MariaDbError("read only", 1290, "HY000", DescribeReadOnly) { AffectsReads = false, IsReadOnly = true });

    /// <summary>1040, <c>ER_CON_COUNT_ERROR</c>. Only a <see cref="Requests.Login"/> gets it.</summary>
    public static Fail TooManyConnections { get; } = Fail.With(
        new MariaDbError("too many connections", 1040, "08004", static _ => "Too many connections")
        {
            RefusedRoles = StatementRoles.Login,
        });

    /// <summary>
    /// 1040 in place of the greeting, as when even the connection that is reserved for an administrator is taken. Select
    /// <see cref="Requests.Login"/> on the server's instance.
    /// </summary>
    public static Fail TooManyConnectionsAtGreeting { get; } = Fail.With(new RefusedGreeting());

    /// <summary>1045, <c>ER_ACCESS_DENIED_ERROR</c>. Only a <see cref="Requests.Login"/> gets it.</summary>
    public static Fail WrongPassword { get; } =
        Fail.With(new MariaDbError("wrong password", 1045, "28000", DescribeDenial) { RefusedRoles = StatementRoles.Login });

    /// <summary>1062, <c>ER_DUP_ENTRY</c>. Inserts and updates get it, but not with <c>IGNORE</c> or <c>LOAD DATA LOCAL</c>.</summary>
    /// <param name="key">The key as the message names it, for example <c>PRIMARY</c>, or in MySQL <c>orders.PRIMARY</c>.</param>
    /// <param name="entry">The duplicate value. Default: empty.</param>
    public static Fail DuplicateKey(string key, string entry = "")
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        ArgumentNullException.ThrowIfNull(entry);
        var message = $"Duplicate entry '{entry}' for key '{key}'";
        ArgumentOutOfRangeException.ThrowIfGreaterThan(message.Length, MaxMessageLength, nameof(entry));
        return Fail.With(new MariaDbError("duplicate key", 1062, "23000", _ => message)
        {
            AffectsReads = false,
            AffectsCommits = false,
            NeedsDuplicate = true,
        });
    }

    /// <summary>
    /// Any error. 1020, 1206, 1213 and 3101 roll back the transaction, and 1053, 1152, 1927 and 4031 close the connection, as they do in
    /// the server.
    /// </summary>
    /// <param name="number">The number, from 1 to 65534.</param>
    /// <param name="message">The message, of at most 512 characters.</param>
    /// <param name="sqlState">The SQLSTATE of five digits or capital letters. Default: the general <c>HY000</c>.</param>
    public static Fail Error(int number, string message, string sqlState = "HY000")
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(number);
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(number, ushort.MaxValue);
        ArgumentException.ThrowIfNullOrEmpty(message);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(message.Length, MaxMessageLength, nameof(message));
        ArgumentNullException.ThrowIfNull(sqlState);
        if (sqlState.Length != 5 || !sqlState.All(character => char.IsAsciiDigit(character) || char.IsAsciiLetterUpper(character)))
        {
            throw new ArgumentException($"'{sqlState}' is no SQLSTATE, which has five digits or capital letters.", nameof(sqlState));
        }

        return Fail.With(new MariaDbError(string.Create(CultureInfo.InvariantCulture, $"error {number}"), number, sqlState, _ => message));
    }

    private static string DescribeReadOnly(ErrorSite site)
    {
        var product = site.Reader is MariaDbReader { IsMariaDb: true } ? "MariaDB" : "MySQL";
        return $"The {product} server is running with the --read-only option so it cannot execute this statement";
    }

    private static string DescribeDenial(ErrorSite login) =>
        $"Access denied for user '{login.Statement.Subjects[0]}'@'127.0.0.1' (using password: YES)";
}
