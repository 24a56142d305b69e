using System.Globalization;
using Armadillo.Testing.Events;
using Armadillo.Testing.Kits;
using Npgsql;

namespace Armadillo.Testing.Postgres.Baselines;

/// <summary>What a test can leave in PgBouncer: settings, databases that are paused or disabled, and the state of sessions.</summary>
internal sealed class PgBouncerBaseline(Topology topology, Instance instance, PgBouncerConsole console) : ServerBaseline(topology, instance)
{
    private const int MaxLoginAttempts = 20;

    private static readonly TimeSpan _loginInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(5);

    private readonly PgBouncerDatabases _databases = new(instance, console);
    private IReadOnlyList<string> _state = [];
    private object? _run;
    private int _eventCount;

    /// <summary>Returns a new one for the PgBouncer of a server; null when it has none.</summary>
    public static PgBouncerBaseline? Of(PostgresServer server) =>
        server is { PgBouncer: { } instance, PgBouncerConsole: { } console } ? new(server.Topology, instance, console) : null;

    public override async Task CaptureAsync(CancellationToken cancellationToken)
    {
        _run = Instance.GetLastRun();
        _eventCount = Topology.Events.Events.Count;
        _state = await DumpAsync(cancellationToken).ConfigureAwait(false);
    }

    public override async Task<string?> TryResetAsync(CancellationToken cancellationToken)
    {
        if (_run != Instance.GetLastRun())
        {
            // Npgsql hands out pooled connections without checking them.
            _run = Instance.GetLastRun();
            NpgsqlConnection.ClearAllPools();
        }

        if ((await DumpAsync(cancellationToken).ConfigureAwait(false)).Except(_state).FirstOrDefault() is { } change)
        {
            return $"the test left {change}";
        }

        if (TakeDisturbances() && !await TryLogInAsync(cancellationToken).ConfigureAwait(false))
        {
            return "its logins to the server keep failing";
        }

        await EndSessionsAsync(cancellationToken).ConfigureAwait(false);
        return null;
    }

    /// <summary>Returns the clients that are connected now.</summary>
    public async Task<List<PooledClient>> ListClientsAsync(CancellationToken cancellationToken)
    {
        if (Instance.State != InstanceState.Running)
        {
            return [];
        }

        var servers = await console.ExecuteAsync("SHOW SERVERS", cancellationToken).ConfigureAwait(false);
        var clients = await console.ExecuteAsync("SHOW CLIENTS", cancellationToken).ConfigureAwait(false);
        return
        [
            .. clients.Select(client => new PooledClient(
                int.Parse(client["port"]!, CultureInfo.InvariantCulture),
                client["connect_time"],
                servers.FirstOrDefault(server => server["ptr"] == client["link"]) is { } linked
                    ? int.Parse(linked["remote_pid"]!, CultureInfo.InvariantCulture)
                    : null)),
        ];
    }

    /// <summary>Whether a client belongs to the tests; null when that is not known.</summary>
    public bool? IsTestClient(PooledClient client) => IsTestConnection(client.Port);

    /// <summary>Its state is in its memory only.</summary>
    public override async Task RestoreAsync(CancellationToken cancellationToken)
    {
        // A graceful stop would wait for clients that a pause holds.
        await Instance.KillAsync(cancellationToken).ConfigureAwait(false);
        await Instance.StartAsync(cancellationToken).ConfigureAwait(false);
        console.IsPausedAsWhole = false;
        var current = await DumpAsync(cancellationToken).ConfigureAwait(false);
        if (!current.SequenceEqual(_state))
        {
            throw new InvalidOperationException($"the fixture has changed {Instance.Name} on its console, which a restart undoes");
        }
    }

    public override async Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken)
    {
        var settings = await console.ExecuteAsync("SHOW CONFIG", cancellationToken).ConfigureAwait(false);
        var databases = await _databases.DescribeAsync(cancellationToken).ConfigureAwait(false);
        return
        [
            .. settings.Select(row => $"the setting {row["key"]} = {row["value"]}"),
            .. databases,
            .. console.IsPausedAsWhole ? ["all databases paused"] : Array.Empty<string>(),
        ];
    }

    /// <summary>Returns whether anything has happened since the last call that may have failed a login, such as a fault.</summary>
    private bool TakeDisturbances()
    {
        var events = Topology.Events.Events;
        var first = Interlocked.Exchange(ref _eventCount, events.Count);
        return events.Skip(first).Any(happened => happened is not (TestStarted or TestEnded or Events.Note));
    }

    /// <summary>After a failed login to the server, a pool refuses its next client, however late, and only then tries again.</summary>
    private async Task<bool> TryLogInAsync(CancellationToken cancellationToken)
    {
        var login = new NpgsqlConnectionStringBuilder(Instance.Plan.DirectAccess["connectionString"]) { Pooling = false, Enlist = false };
        var source = NpgsqlDataSource.Create(login);
        await using var closesSource = source.ConfigureAwait(false);
        for (var attempt = 0; attempt < MaxLoginAttempts; attempt++)
        {
            try
            {
                using var command = source.CreateCommand("SELECT 1");
                await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
                return true;
            }
            catch (NpgsqlException e) when (e.Message.Contains("login has been failing", StringComparison.Ordinal) || e.SqlState is null)
            {
                await Task.Delay(_loginInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            }
            catch (PostgresException)
            {
                // The server's own error, which its reset deals with.
                return true;
            }
        }

        return false;
    }

    /// <summary>Keeps what a client has left in a session, such as a <c>SET</c>, from the next test. Clients stay connected.</summary>
    private async Task EndSessionsAsync(CancellationToken cancellationToken)
    {
        // RECONNECT would abort a login to the server, and PgBouncer refuses clients for a while after that.
        var servers = await console.ExecuteAsync("SHOW SERVERS", cancellationToken).ConfigureAwait(false);
        while (servers.Any(server => server["state"] == "new"))
        {
            await Task.Delay(_pollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            servers = await console.ExecuteAsync("SHOW SERVERS", cancellationToken).ConfigureAwait(false);
        }

        if (servers.Any(server => server["close_needed"] == "0"))
        {
            await console.ExecuteAsync("RECONNECT", cancellationToken).ConfigureAwait(false);
        }
    }
}

/// <summary>A client of PgBouncer.</summary>
/// <param name="Port">Its port.</param>
/// <param name="ConnectTime">When it connected, as the console shows it.</param>
/// <param name="Pid">The server process that works for it at the moment.</param>
internal sealed record PooledClient(int Port, string? ConnectTime, int? Pid);
