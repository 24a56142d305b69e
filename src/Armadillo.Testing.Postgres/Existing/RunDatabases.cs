using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.RegularExpressions;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres.Existing;

/// <summary>
/// Knows which databases of an existing server belong to a running topology. The server does not record who created a database, and a
/// superuser can give one to any role, so the owner alone proves nothing.
/// </summary>
internal sealed partial class RunDatabases : IDisposable
{
    private readonly string _run;
    private readonly string _user;
    private readonly ActivityListener _listener;

    /// <summary>The names under which the library or the test process has created a database.</summary>
    private readonly ConcurrentDictionary<string, bool> _names = [];

    public RunDatabases(string run, string user)
    {
        (_run, _user) = (run, user);
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == "Npgsql",
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = OnCommandEnded,
        };
        HookBoundary.Listen("note a database that the tests have created", _listener);
    }

    /// <summary>Returns the option of CREATE DATABASE with which the library creates a database of this name.</summary>
    public string Sign(string name)
    {
        _names[name] = true;
        return $"OID {ServerDatabase.GetSignedId(_run, name)}";
    }

    /// <summary>
    /// Whether the library or the tests created it. That includes a database that the tests have dropped and created again, as
    /// <c>EnsureDeleted</c> and <c>EnsureCreated</c> of Entity Framework Core do.
    /// </summary>
    public bool Contains(ServerDatabase database) =>
        database.IsSignedBy(_run) || (database.Owner == _user && _names.ContainsKey(database.Name));

    /// <summary>
    /// Adds the databases that other processes have created as the tests' user. That user must have its unique name, which only this run
    /// hands out, and nobody else may have put anything into the database or be connected to it.
    /// </summary>
    public async Task AddThoseOfApplicationsAsync(
        IEnumerable<ServerDatabase> databases, PostgresAccess access, CancellationToken cancellationToken)
    {
        foreach (var database in databases.Where(database => _user == _run && database.Owner == _user && !Contains(database)))
        {
            if (await IsUsedOnlyByRunAsync(database, access, cancellationToken).ConfigureAwait(false))
            {
                _names[database.Name] = true;
            }
        }
    }

    public void Dispose() => _listener.Dispose();

    private async Task<bool> IsUsedOnlyByRunAsync(ServerDatabase database, PostgresAccess access, CancellationToken cancellationToken)
    {
        // Objects below OID 16384 come with the server, and the superuser owns those of a trusted extension, whoever has created it.
        var query = $"""
            SELECT NOT EXISTS (
                SELECT FROM (
                    SELECT tableoid, oid, relowner FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S')
                    UNION ALL SELECT tableoid, oid, proowner FROM pg_proc
                    UNION ALL SELECT tableoid, oid, lomowner FROM pg_largeobject_metadata) item (catalog, id, owner)
                WHERE id >= 16384 AND owner NOT IN ({RoleMark.SelectRoles(_run)})
                    AND NOT EXISTS (SELECT FROM pg_depend WHERE (classid, objid) = (catalog, id) AND deptype IN ('e', 'i', 'a'))
                UNION ALL SELECT FROM pg_stat_activity
                WHERE datid = {database.Id} AND backend_type = 'client backend' AND application_name <> '{PostgresAccess.ApplicationName}'
                    AND pid <> pg_backend_pid() AND usesysid NOT IN ({RoleMark.SelectRoles(_run)}))
            """;
        try
        {
            var connection = await access.OpenForResetAsync(database.Name, cancellationToken).ConfigureAwait(false);
            await using var closesConnection = connection.ConfigureAwait(false);
            return await connection.QueryAsync(query, row => row.GetBoolean(0), cancellationToken).ConfigureAwait(false) is [true];
        }
        catch (PostgresException)
        {
            // It is gone, or allows no connections.
            return false;
        }
    }

    /// <summary>Without an OWNER clause, the owner of the new database is the role that sent the statement.</summary>
    private void OnCommandEnded(Activity command)
    {
        var sql = (command.GetTagItem("db.query.text") ?? command.GetTagItem("db.statement")) as string;
        if (sql is null || command.Status == ActivityStatusCode.Error)
        {
            return;
        }

        var creation = CreationWithoutOwner().Match(sql);
        if (!creation.Success || IsOfOtherUser(command))
        {
            return;
        }

        if (creation.Groups["quoted"].Success)
        {
            _names[creation.Groups["quoted"].Value.Replace("\"\"", "\"", StringComparison.Ordinal)] = true;
        }
        else
        {
            _names[creation.Groups["plain"].Value.ToLowerInvariant()] = true;
        }
    }

    /// <summary>Npgsql 8 and 9 name the user. Npgsql 10 names the data source, by default with its connection string.</summary>
    private bool IsOfOtherUser(Activity command)
    {
        var user = command.GetTagItem("db.user") as string;
        if (user is null && command.GetTagItem("db.npgsql.data_source") is string source)
        {
            try
            {
                user = new NpgsqlConnectionStringBuilder(source).Username;
            }
            catch (ArgumentException)
            {
                // The application has chosen the name.
            }
        }

        return user is not null && user != _user;
    }

    [GeneratedRegex(
        """^\s*CREATE\s+DATABASE\s+(?>"(?<quoted>([^"]|"")+)"|(?<plain>[\w$]+))(?!.*\bOWNER\b)""",
        RegexOptions.IgnoreCase | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex CreationWithoutOwner();
}
