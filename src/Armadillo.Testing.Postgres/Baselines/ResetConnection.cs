using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>
/// The connection of one reset to one database. If none is kept, opening one takes a third of the reset, so that can begin before it is
/// known to be needed.
/// </summary>
internal sealed class ResetConnection(KeptConnections connections, string database, CancellationToken cancellationToken) : IAsyncDisposable
{
    private Task<LentConnection>? _opening;
    private bool _isComplete;

    /// <summary>Whether the reset has asked for it.</summary>
    public bool IsUsed { get; private set; }

    public void BeginOpening() => _opening ??= Task.Run(() => connections.BorrowAsync(database, cancellationToken), CancellationToken.None);

    public async Task<NpgsqlConnection> GetAsync()
    {
        IsUsed = true;
        _opening ??= connections.BorrowAsync(database, cancellationToken);
        return (await _opening.ConfigureAwait(false)).Connection;
    }

    /// <summary>Notes that the fast path has succeeded, so that the connection can be kept.</summary>
    public void Complete() => _isComplete = true;

    /// <summary>Returns or closes it, which rolls back an unfinished transaction.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_opening is null)
        {
            return;
        }

        // A failure matters only to a reset that has asked for the connection, and that has seen it.
        await ((Task)_opening).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!_opening.IsCompletedSuccessfully)
        {
            return;
        }

        var lent = await _opening.ConfigureAwait(false);
        if (_isComplete)
        {
            lent.Complete();
        }

        await lent.DisposeAsync().ConfigureAwait(false);
    }
}
