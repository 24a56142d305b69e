namespace Armadillo.Testing.FailurePoints;

/// <summary>Something that the actions of a sweep write, send or return, and that it could not compare.</summary>
/// <param name="Subject">The field, header, table or effect, such as <c>wallets.cents</c> or <c>CREATE SCHEMA</c>.</param>
/// <param name="Description">What was not compared, and why.</param>
/// <param name="Remedy">How the test can remove it.</param>
/// <remarks>
/// <para>
/// These blind spots are listed in the summary, but do not fail a sweep: a field whose name ends like that of a credential or a measured
/// time, such as <c>password_hash</c>, <c>SecurityStamp</c>, <c>resetToken</c> or <c>duration_ms</c>, unless it is a number that the action
/// changes; a field or header that only some responses have; a row that only the first reference run writes, and an effect without rows
/// that only some of them have; the copy of an id whose sequence could not be moved; and a table in <c>ExcludeFromReset</c> that no
/// statement writes, nor a routine or trigger whose source the sweep can read.
/// </para>
/// <para>
/// A masked value that looks like a token is not reported as a blind spot. It is listed only under <c>Masked</c>. Such a value is reported
/// only if it is not a UUID, overwrites a value of at least half its length, and is neither sent nor returned, because it is then probably
/// data. A varying number with ten or more digits also counts as an id. A wrong number passes if it is joined to a token without a
/// separator, as in <c>42f3a9c1d7</c>.
/// </para>
/// <para>
/// Encrypted data counts as a token, and so is no blind spot, in three cases: it is new and has at most 128 characters, it is in a header
/// or a response, or ASP.NET Core's Data Protection made it and the action sends it.
/// </para>
/// <para>
/// An effect that leaves no data, such as <c>NOTIFY</c>, is found only by reading source text. The sweep reads statements, scripts,
/// PostgreSQL routines and triggers, and MariaDB routines. So it does not report a blind spot for such an effect inside a view, an
/// extension, a MariaDB trigger or a Redis function. Nor does it report one that the application causes only after a restart, a call of
/// <c>nextval</c>, or a change to a Redis consumer group. On the other hand, it reports dynamic SQL and branches that were not taken,
/// although nothing may have happened.
/// </para>
/// <para>
/// A UUID or a token that <c>Arrange</c> generates is identified by the row in which it was stored, so the sweep notices when the action
/// uses the wrong one of two tenants. That works only for tables of up to 1,000 rows that the action reads, writes or refers to, and not
/// for two rows that differ only in random values.
/// </para>
/// <para>
/// Headers that only describe the transfer, such as <c>Date</c>, are not compared, and neither is <c>Host</c>. A difference is no finding
/// if a further reference run, for example with a longer wait or a restart, shows it too.
/// </para>
/// </remarks>
public sealed record BlindSpot(string Subject, string Description, string Remedy);
