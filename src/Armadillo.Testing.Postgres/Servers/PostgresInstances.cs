using System.Collections.Immutable;
using System.Security.Cryptography;
using Armadillo.Testing.Kits;
using Npgsql;

namespace Armadillo.Testing.Postgres;

/// <summary>
/// Isolated databases of one server, each with its own user and password. What a test creates here is deleted after the test.
/// </summary>
public sealed class PostgresInstances
{
    /// <summary>Leaves room for suffixes: names in PostgreSQL have at most 63 characters.</summary>
    private const int MaxNameLength = 50;

    private readonly PostgresServer _server;
    private ImmutableList<PostgresInstance> _all = [];

    internal PostgresInstances(PostgresServer server) => _server = server;

    /// <summary>The databases, oldest first.</summary>
    public IReadOnlyList<PostgresInstance> All => _all;

    /// <summary>Creates a database <c>NAME_db</c> with the result of the migrations, owned by a new user <c>NAME_user</c> with a random password.</summary>
    /// <param name="name">1 to 50 letters, digits, hyphens and underscores.</param>
    /// <param name="cancellationToken">A token to cancel the operation.</param>
    /// <exception cref="ArgumentException">The name is invalid or already in use.</exception>
    public async Task<PostgresInstance> CreateAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (name.Length is 0 or > MaxNameLength || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
        {
            var shown = name.Length <= MaxNameLength ? name : name[..MaxNameLength] + "...";
            throw new ArgumentException($"'{shown}' is not a valid name: it must have 1 to {MaxNameLength} letters, digits, hyphens and underscores.", nameof(name));
        }

        if (_server.Instance.Plan.Lease is not null)
        {
            throw new TestSkippedException(
                $"{_server.Instance.Name} is an existing server, on which named databases could belong to others.");
        }

        if (_server.Spec.SeparateUser is { } applicationUser)
        {
            throw new NotSupportedException($"A named database has a user of its own, so it would not enforce the privileges of "
                + $"the ApplicationUser '{applicationUser}'. Use CreateDatabaseAsync, or a spec without an ApplicationUser.");
        }

        // On a shared server nothing would delete it: the cleanup knows only databases of tests that have the server to themselves.
        _server.Topology.ThrowIfShared("An instance with a name");
        var instance = new PostgresInstance(name, RandomNumberGenerator.GetHexString(24, lowercase: true), _server) { Test = _server.Topology.Events.CurrentTest };
        if (!ImmutableInterlocked.Update(ref _all, all => all.Exists(other => other.InstanceName == name) ? all : all.Add(instance)))
        {
            throw new ArgumentException($"There is an instance '{name}' already. Delete it first, or choose another name.", nameof(name));
        }

        try
        {
            var names = _server.Access.Names;
            var (database, user) = (PostgresAccess.Quote(instance.Name), PostgresAccess.Quote(instance.User));
            await _server.SuperuserClient.ExecuteAsync(
                [
                    // The tables of the migrations belong to another user, whose rights this one gets.
                    $"CREATE ROLE {user} LOGIN CREATEDB PASSWORD '{instance.Password}' IN ROLE {PostgresAccess.Quote(names.User)}",
                    $"CREATE DATABASE {database} TEMPLATE {names.Template} OWNER {user} STRATEGY file_copy",
                    BuildRevokeStatement(instance.Name),
                    PostgresAccess.BuildCopySettingsStatement(names.Template, instance.Name),
                ],
                cancellationToken).ConfigureAwait(false);
            await _server.WaitForFollowersAsync(cancellationToken).ConfigureAwait(false);
            return instance;
        }
        catch (Exception e)
        {
            try
            {
                // Whatever existed before must not be dropped.
                await (e switch
                {
                    PostgresException { SqlState: PostgresErrorCodes.DuplicateObject } => Task.CompletedTask,
                    PostgresException { SqlState: PostgresErrorCodes.DuplicateDatabase } => _server.SuperuserClient.ExecuteAsync([$"DROP ROLE {PostgresAccess.Quote(instance.User)}"], CancellationToken.None),
                    _ => instance.DropAsync(CancellationToken.None),
                }).ConfigureAwait(false);
            }
            catch (NpgsqlException)
            {
                // The server is gone, which the first exception already reports.
            }

            ImmutableInterlocked.Update(ref _all, all => all.Remove(instance));
            throw;
        }
    }

    /// <summary>Reads the size and the number of sessions of each database.</summary>
    public async Task<IReadOnlyList<PostgresInstanceStatus>> ListAsync(CancellationToken cancellationToken = default)
    {
        var rows = await _server.SuperuserClient.QueryAsync(
            "SELECT d.datname::text, COALESCE(pg_database_size(d.oid), 0), (SELECT count(*) FROM pg_stat_activity a WHERE a.datid = d.oid) FROM pg_database d",
            row => (Name: row.GetString(0), Size: row.GetInt64(1), Sessions: (int)row.GetInt64(2)),
            cancellationToken).ConfigureAwait(false);
        return [.. _all.Join(rows, instance => instance.Name, row => row.Name, (instance, row) => new PostgresInstanceStatus(instance, row.Size, row.Sessions, instance.ReadApplicationState?.Invoke()))];
    }

    /// <summary>Returns the statement that lets only the owner connect; a copied database does not inherit it.</summary>
    internal static string BuildRevokeStatement(string database) => $"REVOKE CONNECT ON DATABASE {PostgresAccess.Quote(database)} FROM PUBLIC";

    /// <summary>Notes that the server has these instances again.</summary>
    internal void Restore(IEnumerable<PostgresInstance> instances) => _all = [.. instances];

    internal async Task DeleteAsync(PostgresInstance instance, CancellationToken cancellationToken)
    {
        await instance.DropAsync(cancellationToken).ConfigureAwait(false);
        ImmutableInterlocked.Update(ref _all, all => all.Remove(instance));
    }
}

/// <summary>The state of a database.</summary>
/// <param name="Instance">The database.</param>
/// <param name="Size">The size of the database in bytes.</param>
/// <param name="Sessions">The number of open connections, those of PgBouncer included.</param>
/// <param name="Application">The state of the application that uses the database, or <see langword="null"/> if there is none.</param>
public sealed record PostgresInstanceStatus(PostgresInstance Instance, long Size, int Sessions, ApplicationState? Application);
