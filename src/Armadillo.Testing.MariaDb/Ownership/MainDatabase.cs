using Armadillo.Testing.MariaDb.Accounts;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Ownership;

/// <summary>Keeps the proof for the main database and the user of an existing server while migrations and resets change them.</summary>
internal sealed class MainDatabase(ServerContext server)
{
    private readonly LeaseRecord _record = new(server.Lease!);

    /// <summary>Says which of the two somebody else may have replaced; <see langword="null"/> when neither.</summary>
    public async Task<string?> FindDoubtAsync(SqlSession session, CancellationToken cancellationToken)
    {
        if (await _record.IsForeignAsync(session, LeaseRecord.Database, server.Database, cancellationToken).ConfigureAwait(false))
        {
            return LeaseRecord.DescribeDoubt(LeaseRecord.Database, server.Database);
        }

        if (!await _record.OwnsAsync(session, LeaseRecord.User, server.User, cancellationToken).ConfigureAwait(false))
        {
            return LeaseRecord.DescribeDoubt(LeaseRecord.User, server.User);
        }

        return null;
    }

    public async Task ThrowIfInDoubtAsync(SqlSession session, CancellationToken cancellationToken)
    {
        if (await FindDoubtAsync(session, cancellationToken).ConfigureAwait(false) is { } doubt)
        {
            throw new InvalidOperationException(
                $"{doubt}: it was created again or has lost its marker. Leave out Database and User if tests or migrations do that");
        }
    }

    /// <summary>Renews the proof after the kit has created the database again.</summary>
    public async Task MarkAgainAsync(SqlSession session, CancellationToken cancellationToken)
    {
        if (!await _record.OwnsAsync(session, LeaseRecord.Database, server.Database, cancellationToken).ConfigureAwait(false))
        {
            await _record.MarkDatabaseAsync(session, server.Database, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Runs a migration, unless the database may be somebody else's.</summary>
    /// <param name="migrateAsync">Runs it, and returns whether it has dropped and created the database itself.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    public async Task MigrateAsync(Func<Task<bool>> migrateAsync, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await ThrowIfInDoubtAsync(session, cancellationToken).ConfigureAwait(false);
        if (await migrateAsync().ConfigureAwait(false))
        {
            await MarkAgainAsync(session, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Records the result of the migrations, so that the run after a kill can tell whether the database has other data.</summary>
    public async Task RecordContentsAsync(CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await _record.RecordContentsAsync(session, server.Database, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gives a superuser the global privileges that were withheld from the migrations.</summary>
    public async Task PromoteUserAsync(CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await _record.ThrowIfNotOwnedAsync(session, LeaseRecord.User, server.User, cancellationToken).ConfigureAwait(false);
        var account = new Account(server.User);
        await account.GrantEverythingAsync(session, cancellationToken).ConfigureAwait(false);

        // A connection that a migration has left in a pool would keep its old global privileges.
        await account.DisconnectAsync(session, database: null, cancellationToken).ConfigureAwait(false);
    }
}
