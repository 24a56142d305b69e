using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Postgres.Databases;
using Armadillo.Testing.Specs;
using Npgsql;

namespace Armadillo.Testing.Postgres;

/// <summary>How to connect to a server as one of the users that this library creates.</summary>
/// <param name="Port">Where the server listens, so that link faults never disturb the library's own work.</param>
/// <param name="SuperuserPassword">Password of the superuser.</param>
internal sealed record PostgresAccess(int Port, string SuperuserPassword)
{
    /// <summary>Marks the connections of this library in <c>pg_stat_activity</c>.</summary>
    public const string ApplicationName = "Armadillo.Testing";

    /// <summary>Overrides what a spec, a database or a role may have set. The write-ahead log is readable only after a flush.</summary>
    private const string SuperuserOptions = "-c synchronous_commit=local -c statement_timeout=0 -c idle_session_timeout=0 "
        + "-c idle_in_transaction_session_timeout=0 -c default_transaction_read_only=off";

    /// <summary>As in a replica, neither triggers nor foreign keys act. The formats let COPY read exactly what it has written.</summary>
    private const string ResetOptions = "-c session_replication_role=replica -c role=none -c lock_timeout=10s -c extra_float_digits=3 "
        + "-c datestyle=ISO -c intervalstyle=postgres -c xmloption=content -c array_nulls=on -c synchronize_seqscans=off";

    public PostgresNames Names { get; init; } = PostgresNames.Default;

    public PostgresAddress Address { get; init; } = PostgresAddress.Loopback;

    /// <summary>Returns the option of CREATE DATABASE that proves who created a database of this name. An own server needs none.</summary>
    public Func<string, string> SignDatabase { get; init; } = static _ => "";

    /// <summary>The password of the user of the tests.</summary>
    public string TestPassword { get => field ?? DerivedPassword; init; }

    /// <summary>The default of that. Derived from the superuser's password, so that it stays valid when the data is reused.</summary>
    public string DerivedPassword =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(SuperuserPassword), "tester"u8))[..32];

    /// <summary>Reads what the server was prepared with.</summary>
    public static PostgresAccess FromInstance(Instance server) => (server.Plan.Lease as IPostgresLease)?.Credentials
        ?? FromFiles(server.Endpoint!.Port, server.Directories, ReadNames(server.Access), server.Access["password"]);

    /// <summary>Returns the access to a server that this library has prepared. A null password has its default.</summary>
    public static PostgresAccess FromFiles(int port, InstanceDirectories directories, PostgresNames names, string? password) =>
        new(port, File.ReadAllText(GetPasswordFile(directories)))
        {
            Names = names,
            TestPassword = password!,
        };

    /// <summary>What applications need to use the main database, which is the first copy of the template.</summary>
    /// <param name="port">The port to connect to.</param>
    /// <param name="isPooled">Whether PgBouncer listens there.</param>
    /// <param name="hasPooler">Whether PgBouncer stands in front of that port, so that migrations need a way past it.</param>
    public Dictionary<string, string> Describe(int port, bool isPooled, bool hasPooler = false)
    {
        var database = new PostgresDatabase(
            Names.MainDatabase, Names.TestUser, TestPassword, isPooled ? Port : port, isPooled ? port : null)
        {
            Address = Address,
            OwnerName = Names.User,
        };
        var values = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["connectionString"] = isPooled ? database.PooledConnectionString : database.ConnectionString,
            ["url"] = isPooled ? database.PooledUrl : database.Url,
            ["database"] = database.Name,
            ["user"] = database.User,
            ["password"] = database.Password,
        };
        if (!isPooled)
        {
            values["superuserUrl"] = GetSuperuserDatabase(port).Url;
        }

        if (!isPooled && Names.ApplicationUser is not null)
        {
            values["owner"] = Names.User;
        }

        if (hasPooler || values.ContainsKey("owner"))
        {
            values["ownerConnectionString"] = database.Owner.ConnectionString;
            values["ownerUrl"] = database.Owner.Url;
        }

        return values;
    }

    /// <summary>Returns a database with the superuser as its user.</summary>
    /// <param name="port">The port to connect to.</param>
    /// <param name="name">Default: the maintenance database.</param>
    public PostgresDatabase GetSuperuserDatabase(int port, string? name = null) =>
        new(name ?? Names.MaintenanceDatabase, Names.Superuser, SuperuserPassword, port, pooledPort: null) { Address = Address };

    /// <summary>The file with the superuser's password.</summary>
    public static string GetPasswordFile(InstanceDirectories directories) => Path.Combine(directories.Root, "password");

    /// <summary>Returns a connection string that names more ports of this machine after its own.</summary>
    public static string AddHosts(string connectionString, IEnumerable<int> ports)
    {
        var builder = new NpgsqlConnectionStringBuilder(connectionString);
        var hosts = ports.Prepend(builder.Port).Select(port => string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{port}"));
        builder.Host = string.Join(',', hosts);
        builder.Remove(nameof(builder.Port));

        // Npgsql would remember the roles for 10 s, and the next test would find those after a promotion.
        builder.HostRecheckSeconds = 0;
        return builder.ConnectionString;
    }

    /// <summary>The statements that create a copy of the template, with its settings and privileges.</summary>
    public string[] BuildCloneStatements(int number, string strategy)
    {
        var name = Names.GetDatabase(number);
        return
        [
            $"CREATE DATABASE {Quote(name)} TEMPLATE {Names.Template} OWNER {Quote(Names.User)} STRATEGY {strategy} {SignDatabase(name)}",
            .. Names.ApplicationUser is null ? Array.Empty<string>() : [BuildCopyOwnerStatement(name)],
            BuildCopySettingsStatement(Names.Template, name),
            BuildCopyPrivilegesStatement(Names.Template, name),
        ];
    }

    /// <summary>The statement that gives a copy what <c>ALTER DATABASE … SET</c> has set for its source. CREATE DATABASE does not copy it.</summary>
    public static string BuildCopySettingsStatement(string source, string copy) =>
        $"""
        INSERT INTO pg_db_role_setting SELECT copy.oid, setting.setrole, setting.setconfig FROM pg_db_role_setting setting, pg_database source, pg_database copy
        WHERE setting.setdatabase = source.oid AND source.datname = {SqlText.Literal(source)} AND copy.datname = {SqlText.Literal(copy)}
        """;

    /// <summary>The statement that gives a copy the privileges and the comment of its source, which are not copied.</summary>
    public string BuildCopyPrivilegesStatement(string source, string copy) => "DO " + SqlText.Literal(
        $"""
        DECLARE acl aclitem[]; remark text; item record; target text := {SqlText.Literal(copy)};
        BEGIN
            SELECT datacl, shobj_description(oid, 'pg_database') INTO acl, remark
            FROM pg_database WHERE datname = {SqlText.Literal(source)};
            IF acl IS NOT NULL THEN
                REVOKE ALL ON DATABASE {Quote(copy)} FROM PUBLIC, {Quote(Names.User)};
            END IF;
            FOR item IN SELECT * FROM aclexplode(acl) LOOP
                EXECUTE format('GRANT %s ON DATABASE %I TO %s %s', item.privilege_type, target,
                    CASE item.grantee WHEN 0 THEN 'PUBLIC' ELSE item.grantee::regrole::text END,
                    CASE WHEN item.is_grantable THEN 'WITH GRANT OPTION' END);
            END LOOP;
            IF remark IS NOT NULL THEN
                EXECUTE format('COMMENT ON DATABASE %I IS %L', target, remark);
            END IF;
        END
        """);

    /// <summary>Quotes an SQL identifier.</summary>
    public static string Quote(string name) => $"\"{name.Replace("\"", "\"\"", StringComparison.Ordinal)}\"";

    /// <summary>Returns the addresses from which clients may connect, for <c>pg_hba.conf</c>.</summary>
    public static string GetClientAddresses(PlanContext plan) => plan.Self.ListenAddress == "127.0.0.1" ? "127.0.0.1/32" : "0.0.0.0/0";

    /// <summary>Creates a data source for the superuser. It supports only basic types, so that connections open faster.</summary>
    public NpgsqlDataSource CreateSuperuserDataSource(string database)
    {
        // Each reset repeats the same queries, whose planning takes longer than they do. None leaves state in its session.
        var builder = CreateSuperuserBuilder(database);
        builder.MaxAutoPrepare = 16;
        builder.NoResetOnClose = true;
        return NpgsqlDataSource.Create(builder);
    }

    /// <summary>Opens a connection that reads and writes the baseline. It is not pooled, so that tests can drop the database.</summary>
    public async Task<NpgsqlConnection> OpenForResetAsync(string database, CancellationToken cancellationToken)
    {
        var connection = new NpgsqlConnection(CreateResetBuilder(database).ConnectionString);
        await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        return connection;
    }

    public NpgsqlConnectionStringBuilder CreateResetBuilder(string database)
    {
        var builder = CreateSuperuserBuilder(database);
        builder.Pooling = false;
        builder.Options += $" {ResetOptions}";
        return builder;
    }

    /// <summary>Runs statements as the superuser. No session remains, which would keep the database from being copied.</summary>
    public async Task ExecuteAsync(string database, CancellationToken cancellationToken, params string[] statements)
    {
        var dataSource = CreateSuperuserDataSource(database);
        await using (dataSource.ConfigureAwait(false))
        {
            foreach (var statement in statements)
            {
                using var command = dataSource.CreateCommand(statement);
                await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Runs statements as the superuser in the maintenance database.</summary>
    public Task AdministerAsync(CancellationToken cancellationToken, params string[] statements) =>
        ExecuteAsync(Names.MaintenanceDatabase, cancellationToken, statements);

    public NpgsqlConnectionStringBuilder CreateSuperuserBuilder(string database)
    {
        var builder = Address.CreateBuilder(Port, database, Names.Superuser, SuperuserPassword);

        // Copying a large template takes longer than Npgsql's 30 s.
        builder.CommandTimeout = 600;
        builder.ApplicationName = ApplicationName;
        builder.Options = SuperuserOptions;

        // The caller may be a test inside a TransactionScope.
        builder.Enlist = false;
        builder.ServerCompatibilityMode = ServerCompatibilityMode.NoTypeLoading;
        return builder;
    }

    /// <summary>Returns the first column of a query by the superuser, as text. No session remains.</summary>
    public async Task<List<string>> QueryAsync(string database, string query, CancellationToken cancellationToken)
    {
        var dataSource = CreateSuperuserDataSource(database);
        await using var closesConnections = dataSource.ConfigureAwait(false);
        using var command = dataSource.CreateCommand(query);
        return await command.ReadRowsAsync(row => row.GetString(0), cancellationToken).ConfigureAwait(false);
    }

    private static PostgresNames ReadNames(IReadOnlyDictionary<string, string> values) => values.TryGetValue("owner", out var owner)
        ? PostgresNames.Create(values["database"], owner) with { ApplicationUser = values["user"] }
        : PostgresNames.Create(values["database"], values["user"]);

    /// <summary>The application's role may get its privileges from owning the database.</summary>
    private string BuildCopyOwnerStatement(string copy) => "DO " + SqlText.Literal($"""
        BEGIN
            EXECUTE format('ALTER DATABASE %I OWNER TO %s', {SqlText.Literal(copy)},
                (SELECT datdba::regrole FROM pg_database WHERE datname = '{Names.Template}'));
        END
        """);
}

/// <summary>What the kit has created on a server that others run.</summary>
internal interface IPostgresLease : IServerLease
{
    PostgresAccess Credentials { get; }
}
