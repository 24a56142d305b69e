using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Recordings;

namespace Armadillo.Testing.MariaDb;

/// <summary>A migrated database that belongs to one test. Tests that ask for one run in parallel on the same server.</summary>
/// <remarks>
/// <para>To run a statement, call the methods of <see cref="MariaDbQueryTargetExtensions"/>.</para>
/// <para>
/// A <c>TestMariaDb</c> is loaded from a dump of the migrated main database, with its character set, tables, history, sequences, views,
/// routines, triggers, events and privileges. Where a definition names the main database, the name is replaced with that of the copy,
/// except inside a string. The fixture's <c>CreateDatabaseAsync</c> returns additional databases, which you must dispose.
/// </para>
/// <para>
/// As after a restart of the server, a sequence continues after the values that it had cached. <c>mariadb-dump</c> cannot copy history that
/// is based on transaction ids, rounds <c>FLOAT</c> columns of system-versioned tables to six digits, and can fail when the name of the
/// database contains <c>'</c>, <c>"</c> or <c>\</c>.
/// </para>
/// <para>
/// After a test, the kit resets the rows and counters, and a later test gets the database with its name and its statistics. The test's
/// account has the password of <c>root</c>, and is dropped. Each test gets a new database in these cases:
/// </para>
/// <list type="bullet">
/// <item><description>The spec sets a <c>User</c> other than <c>root</c>, <c>Superuser = false</c> or
/// <c>ExistingServer</c>.</description></item>
/// <item><description>The schema has an event, a <c>FULLTEXT</c> index, an engine other than InnoDB and Aria, or a sequence with an
/// increment other than 1 or -1.</description></item>
/// <item><description>The schema calls <c>USER()</c> or <c>CURRENT_USER</c>, or <c>root</c> has a role.</description></item>
/// <item><description>An earlier test has created a database, an account or a routine outside its own database.</description></item>
/// <item><description>The test has exclusive access to the server, or calls <c>CreateDatabaseAsync</c>.</description></item>
/// </list>
/// </remarks>
/// <param name="Name">The name of the database. A later test may get the same one.</param>
/// <param name="ConnectionString">The connection string for MySqlConnector and MySql.Data.</param>
public sealed record TestMariaDb(string Name, string ConnectionString) : IAsyncDisposable, IRecordableResource, IMariaDbQueryTarget
{
    private readonly Instance? _server;
    private Func<Task>? _dropAsync;

    internal TestMariaDb(string name, string connectionString, Instance server, Func<Task> dropAsync)
        : this(name, connectionString) => (_server, _dropAsync) = (server, dropAsync);

    /// <summary>
    /// The failure points at the requests of connections whose current database is this one. Tests that set them still run in parallel.
    /// The fixture needs <c>[ObserveConnections]</c>.
    /// </summary>
    public FailurePointSet FailurePoints => KitServerExtensions.GetFailurePoints(_server is null ? [] : [_server], Name);

    IReadOnlyList<Instance> IRecordableResource.RecordedServers => _server is null ? [] : [_server];

    string IRecordableResource.RecordedDatabase => Name;

    /// <summary>
    /// Closes the connections to the database, and drops it or resets it for a later test. The library calls this for a database that it
    /// injected into a test class.
    /// </summary>
    public ValueTask DisposeAsync() => new(Interlocked.Exchange(ref _dropAsync, null)?.Invoke() ?? Task.CompletedTask);

    /// <summary>Returns whether both have the same name and connection string.</summary>
    public bool Equals(TestMariaDb? other) => other is not null && (Name, ConnectionString) == (other.Name, other.ConnectionString);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, ConnectionString);

    /// <summary>Returns the name. The connection string would show the password.</summary>
    public override string ToString() => Name;
}
