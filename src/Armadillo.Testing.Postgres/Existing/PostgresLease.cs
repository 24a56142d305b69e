using System.Globalization;
using System.Security.Cryptography;
using Armadillo.Testing.Postgres.Confinement;
using Armadillo.Testing.Postgres.Data;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Postgres.Roles;
using Npgsql;

namespace Armadillo.Testing.Postgres.Existing;

/// <summary>The user, the template and its copies that one topology has on a server that others run.</summary>
internal sealed class PostgresLease : IPostgresLease
{
    private const int MinVersion = 15;

    private readonly LeaseRequest _request;
    private readonly List<string> _notes = [];

    /// <summary>Shows other runs that this one is alive.</summary>
    private readonly NpgsqlConnection _session;

    private PostgresLease(PostgresAccess credentials, LeaseRequest request)
    {
        (Credentials, _request) = (credentials, request);
        var builder = credentials.CreateSuperuserBuilder(Names.MaintenanceDatabase);
        builder.ApplicationName = RunCleanup.SessionPrefix + Names.Prefix;
        (builder.Pooling, builder.Enlist, builder.TcpKeepAlive) = (false, false, true);
        _session = new NpgsqlConnection(builder.ConnectionString);
    }

    public PostgresAccess Credentials { get; private set; }

    public IReadOnlyDictionary<string, string> Access => Credentials.Describe(Credentials.Port, isPooled: false);

    public IReadOnlyList<string> Notes => _notes;

    /// <summary>Tells the databases of this run from those of others. It exists once the user has a name.</summary>
    public RunDatabases Databases { get; private set; } = null!;

    private PostgresNames Names => Credentials.Names;

    private string User => PostgresAccess.Quote(Names.User);

    /// <summary>Creates the user and the empty template.</summary>
    /// <exception cref="SpecException">The server does not fit the spec.</exception>
    public static async Task<PostgresLease> AcquireAsync(
        NpgsqlConnectionStringBuilder administrator, LeaseRequest request, CancellationToken cancellationToken)
    {
        var prefix = $"armadillo_{RandomNumberGenerator.GetHexString(12, lowercase: true)}";
        var credentials = new PostgresAccess(administrator.Port, administrator.Password ?? "")
        {
            Address = PostgresAddress.From(administrator),
            TestPassword = request.Password ?? RandomNumberGenerator.GetHexString(32, lowercase: true),
            Names = new PostgresNames
            {
                Superuser = administrator.Username!,
                MaintenanceDatabase = administrator.Database!,
                Prefix = prefix,
                Template = $"{prefix}_template",
                User = prefix,
                MembershipRole = $"{prefix}_roles",
            },
        };
        var lease = new PostgresLease(credentials, request);
        try
        {
            await lease._session.OpenAsync(cancellationToken).ConfigureAwait(false);
            await lease.CheckServerAsync(cancellationToken).ConfigureAwait(false);
            await lease.ChooseNamesAsync(cancellationToken).ConfigureAwait(false);
        }
        catch
        {
            await lease._session.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        try
        {
            await lease.CreateAsync(cancellationToken).ConfigureAwait(false);
            return lease;
        }
        catch
        {
            // The cause matters more. A later run removes the rest.
            await Task.WhenAny(lease.DisposeAsync().AsTask()).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Runs the migrations and creates the main database.</summary>
    public async Task MigrateAsync(MigrationPlan plan, Instance server, CancellationToken cancellationToken)
    {
        var earlierRoles = await QueryAsync("SELECT oid::text FROM pg_roles", cancellationToken).ConfigureAwait(false);

        // It stays open until the template is complete, so that a transaction which a migration has left open is noticed.
        var proxy = new MigrationProxy(Credentials);
        await using (proxy.ConfigureAwait(false))
        {
            var confined = Credentials with { Port = proxy.Port, Address = Credentials.Address.ThroughProxy() };
            try
            {
                await TemplateDatabase.MigrateAsync(plan, confined, server, cancellationToken).ConfigureAwait(false);
            }
            catch (MigrationException e) when (_notes.Count > 0)
            {
                // What was left alone may be the cause, such as a role that already exists.
                throw new MigrationException($"{e.Message}\nOn this server, {string.Join("; ", _notes)}.", e.InnerException);
            }

            var grantRoles = RoleMemberships.BuildStatement(
                Credentials, FilterRolesOfMigrations(earlierRoles), plan.InheritsRoles, isExistingServer: true);
            await TemplateDatabase.CompleteAsync(Credentials, grantRoles, "wal_log", cancellationToken).ConfigureAwait(false);
        }

        var slotQuery = $"SELECT slot_name::text FROM pg_replication_slots WHERE database = '{Names.Template}'";
        foreach (var slot in await QueryAsync(slotQuery, cancellationToken).ConfigureAwait(false))
        {
            _notes.Add($"the replication slot {slot} stays with the template, where tests cannot use it; create it in the test");
        }

        if (_request.IsSuperuser)
        {
            await Credentials.AdministerAsync(cancellationToken, $"ALTER ROLE {User} SUPERUSER").ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        // With another connection, because a test may have ended the session. That stays open, so that no other run does the same work.
        await using var closesSession = _session.ConfigureAwait(false);
        using var databases = Databases;
        var builder = Credentials.CreateSuperuserBuilder(Names.MaintenanceDatabase);
        (builder.Pooling, builder.Enlist) = (false, false);
        var connection = new NpgsqlConnection(builder.ConnectionString);
        await using var closesConnection = connection.ConfigureAwait(false);
        await connection.OpenAsync().ConfigureAwait(false);
        var cleanup = new RunCleanup(connection, Credentials, CancellationToken.None);
        _notes.AddRange(await cleanup.RemoveOwnAsync(databases).ConfigureAwait(false));
    }

    private SpecException CreateException(string problem) => new(
        "Postgres", [string.Create(CultureInfo.InvariantCulture, $"The existing server at {_session.Host}:{Credentials.Port} {problem}")]);

    private async Task CheckServerAsync(CancellationToken cancellationToken)
    {
        var version = _session.PostgreSqlVersion.Major;
        if (version < MinVersion || (_request.Version ?? version) != version)
        {
            var needed = _request.Version?.ToString(CultureInfo.InvariantCulture) ?? $"{MinVersion} or later";
            throw CreateException($"has version {version}; {needed} is needed.");
        }

        if (await QueryAsync("SELECT current_setting('is_superuser')", cancellationToken).ConfigureAwait(false) is not ["on"])
        {
            throw CreateException($"does not know '{Names.Superuser}' as a superuser. Migrations and the reset need one.");
        }
    }

    /// <summary>Takes the names that the spec asks for, unless others have them: parallel fixtures and the server's own users do.</summary>
    private async Task ChooseNamesAsync(CancellationToken cancellationToken)
    {
        _notes.AddRange(await new RunCleanup(_session, Credentials, cancellationToken).RemoveAbandonedAsync().ConfigureAwait(false));
        Credentials = Credentials with
        {
            Names = Names with
            {
                User = await ClaimAsync("user", _request.User, "SELECT rolname FROM pg_roles").ConfigureAwait(false) ?? Names.User,
                MainDatabase = await ClaimAsync("database", _request.Database, "SELECT datname FROM pg_database").ConfigureAwait(false)
                    ?? Names.MainDatabase,
            },
        };
        Databases = new RunDatabases(Names.Prefix, Names.User);
        Credentials = Credentials with { SignDatabase = Databases.Sign };

        async Task<string?> ClaimAsync(string kind, string? name, string takenNames)
        {
            if (name is null)
            {
                return null;
            }

            // The lock keeps other runs from the name until it is in the catalog.
            var literal = SqlText.Literal(name);
            var query = $"SELECT (pg_try_advisory_lock(hashtext('Armadillo.Testing {kind}'), hashtext({literal})) "
                + $"AND {literal} NOT IN ({takenNames}))::text";
            if (await QueryAsync(query, cancellationToken).ConfigureAwait(false) is ["true"])
            {
                return name;
            }

            _notes.Add($"the {kind} '{name}' belongs to others on this server, so the tests get one with a unique name");
            return null;
        }
    }

    private async Task CreateAsync(CancellationToken cancellationToken)
    {
        // In one transaction, so that the role never exists without its mark.
        await _session.ExecuteAsync(
            [
                $"CREATE ROLE {User} LOGIN SUPERUSER CREATEDB {SqlText.PasswordClause(Credentials.TestPassword)}",
                "DO " + SqlText.Literal(RoleMark.BuildBlock(Names.Prefix, $"rolname = {SqlText.Literal(Names.User)}")),
            ],
            cancellationToken).ConfigureAwait(false);
        foreach (var (name, value) in _request.Settings)
        {
            await ApplySettingAsync(name, value, cancellationToken).ConfigureAwait(false);
        }

        var create = $"CREATE DATABASE {Names.Template} OWNER {User} TEMPLATE template0 ENCODING 'UTF8' "
            + $"LOCALE_PROVIDER libc LOCALE {SqlText.Literal(_request.Locale)} {Databases.Sign(Names.Template)}";
        try
        {
            await _session.ExecuteAsync([create], cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException e) when (InitializationErrors.FindRemedy(e.MessageText, _request.Locale) is { Length: > 0 } remedy)
        {
            throw CreateException($"reports: {e.MessageText}{remedy}");
        }
    }

    /// <summary>Sets it for the sessions of the user. A setting of the whole server must have the value already.</summary>
    private async Task ApplySettingAsync(string name, string value, CancellationToken cancellationToken)
    {
        try
        {
            // Unlike a literal in ALTER ROLE, set_config takes a list such as a search path as the configuration file does.
            await _session.ExecuteAsync(
                [$"SELECT set_config('{name}', {SqlText.Literal(value)}, true)", $"ALTER ROLE {User} SET {name} FROM CURRENT"],
                cancellationToken).ConfigureAwait(false);
        }
        catch (PostgresException e) when (e.SqlState == PostgresErrorCodes.CantChangeRuntimeParam)
        {
            var current = (await QueryAsync($"SELECT current_setting('{name}')", cancellationToken).ConfigureAwait(false))[0];
            if (!current.Equals(value, StringComparison.OrdinalIgnoreCase))
            {
                throw CreateException($"has another value of the setting '{name}' than the spec, and only its operator can change it.");
            }
        }
    }

    /// <summary>
    /// Returns a condition on <c>pg_roles</c> for those that the tests may use with SET ROLE: the ones that the migrations have created,
    /// in this or another run, and the new ones in the template.
    /// </summary>
    private string FilterRolesOfMigrations(List<string> earlierRoles) =>
        $"""
        (oid IN ({RoleMark.SelectRoles(Names.Prefix)}) OR (oid, '{Names.Template}'::name) IN ({RoleMark.UseQuery})
            OR oid IN ({SelectRolesOfTemplate()}) AND (
                oid NOT IN ({string.Join(", ", earlierRoles)}) OR oid IN (SELECT oid FROM ({RoleMark.Query}) marked)
                OR starts_with(shobj_description(oid, 'pg_authid'), '{RunCleanup.SessionPrefix}')))
        """;

    private string SelectRolesOfTemplate() =>
        $"""
        SELECT refobjid FROM pg_shdepend, pg_database template
        WHERE datname = '{Names.Template}' AND (dbid = template.oid OR (classid, objid) = ('pg_database'::regclass, template.oid))
        """;

    private Task<List<string>> QueryAsync(string query, CancellationToken cancellationToken) =>
        _session.QueryAsync(query, row => row.GetString(0), cancellationToken);
}

/// <summary>What a spec asks of an existing server. What is null gets a unique or random value, or is not checked.</summary>
internal sealed record LeaseRequest(
    string? Database,
    string? User,
    string? Password,
    bool IsSuperuser,
    int? Version,
    string Locale,
    IReadOnlyDictionary<string, string> Settings);
