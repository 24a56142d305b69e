using System.Text;
using Armadillo.Testing.MariaDb.Accounts;
using Armadillo.Testing.MariaDb.Sql;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Existing;

/// <summary>
/// The databases and users on a server that provably belong to a lease. Either their name is that of the lease, or they carry a marker
/// that disappears with them: a database has an empty procedure, and a user has a privilege on a database, with the name of the lease.
/// </summary>
internal sealed class LeasedObjects(HashSet<string> databases, HashSet<string> users)
{
    public HashSet<string> Databases => databases;

    public HashSet<string> Users => users;

    /// <summary>The comment ties the marker to this database, so that a copy of it has none.</summary>
    public static async Task MarkDatabaseAsync(SqlSession session, string lease, string database, CancellationToken cancellationToken)
    {
        var stored = await session.GetStoredNameAsync(database, cancellationToken).ConfigureAwait(false);
        await session.ExecuteAsync(
            $"CREATE PROCEDURE {SqlText.Quote(database)}.{lease}() COMMENT '{GetComment(stored)}' SQL SECURITY INVOKER DO 0",
            cancellationToken).ConfigureAwait(false);
    }

    public static Task MarkUserAsync(SqlSession session, string lease, Account account, CancellationToken cancellationToken) =>
        session.ExecuteAsync($"GRANT SHOW VIEW ON {lease}_0.* TO {account.Quoted}", cancellationToken);

    /// <summary>Returns the objects of all leases, by the name of the lease.</summary>
    public static async Task<Dictionary<string, LeasedObjects>> FindAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var rows = await session.QueryAsync(
            """
            SELECT 'database', schema_name, schema_name FROM information_schema.schemata;
            SELECT 'marker', routine_schema, routine_name, routine_comment FROM information_schema.routines
                WHERE routine_name LIKE 'armadillo%';
            SELECT 'user', user, user FROM mysql.user WHERE host = '%';
            SELECT 'grant', user, db FROM mysql.db WHERE host = '%' AND db LIKE 'armadillo%\_0'
            """,
            cancellationToken).ConfigureAwait(false);
        var leases = new Dictionary<string, LeasedObjects>();
        foreach (var row in rows.Where(row => row[0] != "marker" || row[3] == GetComment(row[1])))
        {
            if (LeaseName.Find(row[2]) is { } lease)
            {
                leases.TryAdd(lease, new LeasedObjects([], []));
                (row[0] is "database" or "marker" ? leases[lease].Databases : leases[lease].Users).Add(row[1]);
            }
        }

        return leases;
    }

    /// <summary>Takes the lock of a lease, which is free only when its connection has ended.</summary>
    public static async Task<bool> TryLockAsync(SqlSession session, string lease, CancellationToken cancellationToken) =>
        await session.QueryAsync($"SELECT get_lock('{lease}', 0)", cancellationToken).ConfigureAwait(false) is [["1"]];

    /// <summary>Removes what test hosts have left that were killed.</summary>
    public static async Task RemoveAbandonedAsync(SqlSession session, CancellationToken cancellationToken)
    {
        foreach (var lease in (await FindAsync(session, cancellationToken).ConfigureAwait(false)).Keys)
        {
            if (!await TryLockAsync(session, lease, cancellationToken).ConfigureAwait(false))
            {
                continue;
            }

            try
            {
                // Before the lock was taken, another run may have removed them and created its own with the same names.
                if ((await FindAsync(session, cancellationToken).ConfigureAwait(false)).TryGetValue(lease, out var objects))
                {
                    await objects.RemoveAsync(session, cancellationToken).ConfigureAwait(false);
                }
            }
            catch (MySqlException)
            {
                // Somebody uses them, or another administrator owns them. That need not fail this run; the next one tries again.
            }

            await session.ExecuteAsync($"DO release_lock('{lease}')", cancellationToken).ConfigureAwait(false);
        }
    }

    public async Task RemoveAsync(SqlSession session, CancellationToken cancellationToken)
    {
        var accounts = users.Select(user => new Account(user)).ToList();
        foreach (var account in accounts)
        {
            await account.DisconnectAsync(session, cancellationToken).ConfigureAwait(false);
        }

        // MySQL may refuse to drop a user while an object names it as its definer.
        var statements = databases.Select(database => $"DROP DATABASE IF EXISTS {SqlText.Quote(database)}")
            .Concat(accounts.Select(account => $"DROP USER IF EXISTS {account.Quoted}"));
        foreach (var statement in statements)
        {
            await session.ExecuteAsync(statement, cancellationToken).ConfigureAwait(false);
        }
    }

    private static string GetComment(string database) =>
        $"Armadillo.Testing removes the database {Convert.ToHexString(Encoding.UTF8.GetBytes(database))}";
}
