using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// The connection of one reset to one database. Opening it takes a third of the reset, so that can begin before it is known to be needed.
/// It cannot stay open during tests, which could then not drop, rename or copy the database.
/// </summary>
internal sealed class ResetConnection(PostgresAccess access, string database, CancellationToken cancellationToken) : IAsyncDisposable
{
    private Task<NpgsqlConnection>? _opening;

    /// <summary>Whether the reset has asked for it.</summary>
    public bool IsUsed { get; private set; }

    public void BeginOpening() =>
        _opening ??= Task.Run(() => access.OpenForResetAsync(database, cancellationToken), CancellationToken.None);

    public Task<NpgsqlConnection> GetAsync()
    {
        IsUsed = true;
        return _opening ??= access.OpenForResetAsync(database, cancellationToken);
    }

    /// <summary>Closes it, which rolls back an unfinished transaction.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_opening is null)
        {
            return;
        }

        // A failure matters only to a reset that has asked for the connection, and that has seen it.
        await ((Task)_opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_opening.IsCompletedSuccessfully)
        {
            await (await _opening.ConfigureAwait(false)).DisposeAsync().ConfigureAwait(false);
        }
    }
}
