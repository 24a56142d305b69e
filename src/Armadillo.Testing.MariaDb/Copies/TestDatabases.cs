using System.Globalization;
using System.Security.Cryptography;
using Armadillo.Testing.MariaDb.Accounts;
using Armadillo.Testing.MariaDb.Connections;
using Armadillo.Testing.MariaDb.Ownership;
using Armadillo.Testing.MariaDb.Sql;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Copies;

/// <summary>Creates and drops the databases that belong to one test each.</summary>
internal sealed class TestDatabases(ServerContext server)
{
    private readonly DatabaseTemplate _template = new(server);
    private int _lastNumber;

    public static async Task ClearPoolsAsync(string connectionString, CancellationToken cancellationToken)
    {
        foreach (var variation in new[] { connectionString, Login.AllowUserVariables(connectionString) })
        {
            using var pooled = new MySqlConnection(variation);
            await MySqlConnection.ClearPoolAsync(pooled, cancellationToken).ConfigureAwait(false);
        }
    }

    public string GetConnectionString(string name, string? user = null) =>
        (Login.Parse(server.Instance.Access["connectionString"]) with { User = user ?? server.User }).ToConnectionString(name);

    /// <returns>The name of the new database.</returns>
    public async Task<string> CreateAsync(CancellationToken cancellationToken)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"{server.CopyPrefix}{Interlocked.Increment(ref _lastNumber)}");
        if (server.Lease is { } lease)
        {
            // Others could guess the next number.
            name += $"_{RandomNumberGenerator.GetHexString(12, lowercase: true)}";
            await ReserveAsync(new LeaseRecord(lease), name, cancellationToken).ConfigureAwait(false);
        }

        await _template.CopyAsync(name, cancellationToken).ConfigureAwait(false);
        if (!server.IsSuperuser)
        {
            var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
            await using var disposesSession = session.ConfigureAwait(false);
            await new Account(server.User).GrantAsync(session, name, cancellationToken).ConfigureAwait(false);
        }

        return name;
    }

    public async Task DropAsync(string name, CancellationToken cancellationToken)
    {
        await ClearPoolsAsync(GetConnectionString(name), cancellationToken).ConfigureAwait(false);

        // Each variation of the connection string has a pool of its own, and an open transaction would block the drop.
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        if (server.Lease is { } lease)
        {
            await DropRecordedAsync(session, new LeaseRecord(lease), name, cancellationToken).ConfigureAwait(false);
            return;
        }

        // A connection may have left the database within its transaction. Running statements of parallel tests lock it only briefly.
        var connections = await session.QueryAsync(
            $"""
            SELECT id FROM information_schema.processlist WHERE db = {SqlText.Literal(name)}
                OR (command = 'Sleep' AND id IN (SELECT thread_id FROM {session.Locks} l WHERE table_schema = {SqlText.Literal(name)}))
            """,
            cancellationToken).ConfigureAwait(false);
        foreach (var connection in connections)
        {
            await session.KillAsync(connection[0], cancellationToken).ConfigureAwait(false);
        }

        await DatabaseGrants.RevokeAsync(session, name, user: null, cancellationToken).ConfigureAwait(false);
        await session.ExecuteAsync($"DROP DATABASE IF EXISTS {SqlText.Quote(name)}", cancellationToken).ConfigureAwait(false);
    }

    private async Task ReserveAsync(LeaseRecord record, string name, CancellationToken cancellationToken)
    {
        var session = await SqlSession.OpenAsync(server, cancellationToken).ConfigureAwait(false);
        await using var disposesSession = session.ConfigureAwait(false);
        await record.ThrowIfNotOwnedAsync(session, LeaseRecord.User, server.User, cancellationToken).ConfigureAwait(false);
        await record.ReserveAsync(session, LeaseRecord.Database, name, cancellationToken).ConfigureAwait(false);
    }

    private async Task DropRecordedAsync(SqlSession session, LeaseRecord record, string name, CancellationToken cancellationToken)
    {
        // Otherwise the lease has ended, and dropped it.
        if (!await record.OwnsAsync(session, LeaseRecord.Database, name, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        if (await record.OwnsAsync(session, LeaseRecord.User, server.User, cancellationToken).ConfigureAwait(false))
        {
            await new Account(server.User).DisconnectAsync(session, name, cancellationToken).ConfigureAwait(false);
            await DatabaseGrants.RevokeAsync(session, name, server.User, cancellationToken).ConfigureAwait(false);
        }

        await session.ExecuteAsync($"SET lock_wait_timeout = 10; DROP DATABASE IF EXISTS {SqlText.Quote(name)}", cancellationToken)
            .ConfigureAwait(false);
        await record.ForgetDatabaseAsync(session, name, cancellationToken).ConfigureAwait(false);
    }
}
