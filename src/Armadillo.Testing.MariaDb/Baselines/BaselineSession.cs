using Armadillo.Testing.Kits;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Sql;

namespace Armadillo.Testing.MariaDb.Baselines;

/// <summary>The connection of the reset. It stays open between tests, so a test that changes the password cannot lock it out.</summary>
internal sealed class BaselineSession(ServerContext server) : IAsyncDisposable
{
    private SqlSession? _session;
    private object? _run;

    /// <summary>The baseline whose rows it has restored last. MySQL's counters leave out those writes.</summary>
    public SqlBaseline? LastRestored { get; set; }

    /// <summary>The sum of <see cref="Activity.StatusRows"/> over all that the baselines have read.</summary>
    public long StatusRows { get; set; }

    /// <summary>Returns the connection; a new one when a test has killed it or restarted the server.</summary>
    public async Task<SqlSession> GetAsync(CancellationToken cancellationToken)
    {
        var run = server.Instance.GetLastRun();
        if (_session is null || _run != run || !await _session.IsAliveAsync(cancellationToken).ConfigureAwait(false))
        {
            await DisposeAsync().ConfigureAwait(false);
            _run = run;
            _session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
            await _session.ExecuteAsync(LockRetry.NeverWait, cancellationToken).ConfigureAwait(false);
        }

        return _session;
    }

    public ValueTask DisposeAsync() => Interlocked.Exchange(ref _session, null)?.DisposeAsync() ?? ValueTask.CompletedTask;
}
