using System.Collections.Concurrent;
using Armadillo.Testing.MariaDb.Accounts;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Copies;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Reuse;

/// <summary>Keeps the databases of finished tests for later ones, because a reset is much faster than loading a schema.</summary>
internal sealed class DatabasePool(ServerContext server, TestDatabases databases, TimeProvider time)
{
    private readonly ConcurrentStack<ReusableDatabase> _unused = [];

    /// <summary>
    /// Tests may depend on the name and the privileges of a user that the spec has chosen, and an existing server gets no more accounts.
    /// </summary>
    private volatile bool _canReuse = server is { IsExisting: false, User: "root" };

    /// <summary>Returns a database that is as good as new.</summary>
    public async Task<LentDatabase> TakeAsync(CancellationToken cancellationToken)
    {
        while (_unused.TryPop(out var unused))
        {
            if (_canReuse && await unused.IsAliveAsync(cancellationToken).ConfigureAwait(false))
            {
                return await LendAsync(unused, cancellationToken).ConfigureAwait(false);
            }

            await DropAsync(unused, cancellationToken).ConfigureAwait(false);
        }

        var created = await CreateAsync(cancellationToken).ConfigureAwait(false);
        if (!_canReuse)
        {
            return created;
        }

        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        var database = new ReusableDatabase(server, created.Name, session, time);
        LentDatabase? lent = null;
        try
        {
            if (!await database.TryCaptureAsync(cancellationToken).ConfigureAwait(false))
            {
                _canReuse = false;
                return created;
            }

            return lent = await LendAsync(database, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (lent is null)
            {
                await database.DisposeAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>Creates a database that is dropped after its use.</summary>
    public async Task<LentDatabase> CreateAsync(CancellationToken cancellationToken)
    {
        var name = await databases.CreateAsync(cancellationToken).ConfigureAwait(false);
        return new(name, databases.GetConnectionString(name), () => databases.DropAsync(name, CancellationToken.None));
    }

    /// <summary>Drops the databases that wait for a test.</summary>
    public async Task ClearAsync(CancellationToken cancellationToken)
    {
        while (_unused.TryPop(out var unused))
        {
            await DropAsync(unused, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Closes the connections. The databases end with their server.</summary>
    public async Task CloseAsync()
    {
        while (_unused.TryPop(out var unused))
        {
            await unused.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task<LentDatabase> LendAsync(ReusableDatabase database, CancellationToken cancellationToken)
    {
        await database.BeginUseAsync(cancellationToken).ConfigureAwait(false);
        var connectionString = databases.GetConnectionString(database.Name, database.User);
        return new(database.Name, connectionString, async () =>
        {
            await TestDatabases.ClearPoolsAsync(connectionString, CancellationToken.None).ConfigureAwait(false);
            if (!_canReuse || await database.HasChangedSurroundingsAsync(CancellationToken.None).ConfigureAwait(false))
            {
                // The account stays, because it may be the definer of what the test has created.
                _canReuse = false;
                await database.DisposeAsync().ConfigureAwait(false);
                await databases.DropAsync(database.Name, CancellationToken.None).ConfigureAwait(false);
                return;
            }

            if (await database.TryResetAsync(CancellationToken.None).ConfigureAwait(false))
            {
                _unused.Push(database);
                return;
            }

            await DropAsync(database, CancellationToken.None).ConfigureAwait(false);
        });
    }

    private async Task DropAsync(ReusableDatabase database, CancellationToken cancellationToken)
    {
        await database.DisposeAsync().ConfigureAwait(false);
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await session.ExecuteAsync(new Account(database.User).Drop, cancellationToken).ConfigureAwait(false);
        await databases.DropAsync(database.Name, cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>A database for one test.</summary>
/// <param name="Name">The name of the database.</param>
/// <param name="ConnectionString">How the test connects.</param>
/// <param name="ReturnAsync">Ends its use.</param>
internal sealed record LentDatabase(string Name, string ConnectionString, Func<Task> ReturnAsync);
