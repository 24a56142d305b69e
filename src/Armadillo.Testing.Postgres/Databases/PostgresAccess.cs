using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Armadillo.Testing.Postgres.Databases;
using Npgsql;

namespace Armadillo.Testing.Postgres;

/// <summary>How to connect to a server as one of the users that this library creates.</summary>
/// <param name="Port">Where the server listens, so that link faults never disturb the library's own work.</param>
/// <param name="SuperuserPassword">Password of the superuser.</param>
internal sealed record PostgresAccess(int Port, string SuperuserPassword)
{
    public const string Superuser = "postgres";

    /// <summary>Owns the template and its copies, so that tests own their tables.</summary>
    public const string TestUser = "tester";

    public const string Template = "template_tests";

    /// <summary>Marks the connections of this library in <c>pg_stat_activity</c>.</summary>
    public const string ApplicationName = "Armadillo.Testing";

    /// <summary>Overrides what a spec, a database or a role may have set. The write-ahead log is readable only after a flush.</summary>
    private const string SuperuserOptions = "-c synchronous_commit=local -c statement_timeout=0 -c idle_session_timeout=0 "
        + "-c idle_in_transaction_session_timeout=0 -c default_transaction_read_only=off";

    /// <summary>As in a replica, neither triggers nor foreign keys act. The formats let COPY read exactly what it has written.</summary>
    private const string ResetOptions = "-c session_replication_role=replica -c role=none -c lock_timeout=10s -c extra_float_digits=3 "
        + "-c datestyle=ISO -c intervalstyle=postgres -c xmloption=content -c array_nulls=on";

    /// <summary>Reads the password that the server was prepared with.</summary>
    public static PostgresAccess FromInstance(Instance server) => new(server.Endpoint!.Port, File.ReadAllText(GetPasswordFile(server.Directories)));

    /// <summary>What applications need to use the main database, which is the first copy of the template.</summary>
    /// <param name="server">The PostgreSQL server.</param>
    /// <param name="port">The port to connect to.</param>
    /// <param name="isPooled">Whether PgBouncer listens there.</param>
    public static IEnumerable<KeyValuePair<string, string>> Describe(InstanceAllocation server, int port, bool isPooled)
    {
        var access = new PostgresAccess(server.Port, File.ReadAllText(GetPasswordFile(server.Directories)));
        var database = new PostgresDatabase(GetTestDatabaseName(1), TestUser, access.TestPassword, isPooled ? server.Port : port, isPooled ? port : null);
        yield return new("connectionString", isPooled ? database.PooledConnectionString : database.ConnectionString);
        yield return new("url", isPooled ? database.PooledUrl : database.Url);
        yield return new("database", database.Name);
        yield return new("user", database.User);
        yield return new("password", database.Password);
        if (!isPooled)
        {
            yield return new("superuserUrl", new PostgresDatabase(Superuser, Superuser, access.SuperuserPassword, port, pooledPort: null).Url);
        }
    }

    /// <summary>The file with the superuser's password.</summary>
    public static string GetPasswordFile(InstanceDirectories directories) => Path.Combine(directories.Root, "password");

    /// <summary>Derived from the superuser's password, so that it stays valid when the data is reused.</summary>
    public string TestPassword => Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(SuperuserPassword), "tester"u8))[..32];

    /// <summary>A connection string; encryption and Kerberos only cost time on loopback.</summary>
    public static NpgsqlConnectionStringBuilder CreateConnectionStringBuilder(int port, string database, string user, string password)
    {
        var builder = new NpgsqlConnectionStringBuilder
        {
            Host = "127.0.0.1",
            Port = port,
            Database = database,
            Username = user,
            Password = password,
            SslMode = SslMode.Disable,
            MaxPoolSize = 20,
        };
        if (NpgsqlVersions.HasGssEncryption)
        {
            builder["GSS Encryption Mode"] = "Disable";
        }

        return builder;
    }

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

    /// <summary>Name of a test's database. The first one is part of the cached data.</summary>
    public static string GetTestDatabaseName(int number) => string.Create(CultureInfo.InvariantCulture, $"test_{number}");

    /// <summary>The statement that creates a test's database.</summary>
    public static string BuildCloneStatement(int number, string strategy, string template = Template) => $"CREATE DATABASE {GetTestDatabaseName(number)} TEMPLATE {template} OWNER {TestUser} STRATEGY {strategy}";

    /// <summary>The statement that gives a copy what <c>ALTER DATABASE … SET</c> has set for its source. CREATE DATABASE does not copy it.</summary>
    public static string BuildCopySettingsStatement(string source, string copy) =>
        $"""
        INSERT INTO pg_db_role_setting SELECT copy.oid, setting.setrole, setting.setconfig FROM pg_db_role_setting setting, pg_database source, pg_database copy
        WHERE setting.setdatabase = source.oid AND source.datname = '{source}' AND copy.datname = '{copy}'
        """;

    /// <summary>The statement that gives a test's database the privileges and the comment of the template, which are not copied.</summary>
    public static string BuildCopyPrivilegesStatement(string copy) =>
        $"""
        DO $$
        DECLARE acl aclitem[]; remark text; item record;
        BEGIN
            SELECT datacl, shobj_description(oid, 'pg_database') INTO acl, remark FROM pg_database WHERE datname = '{Template}';
            IF acl IS NOT NULL THEN
                REVOKE ALL ON DATABASE {copy} FROM PUBLIC, {TestUser};
            END IF;
            FOR item IN SELECT * FROM aclexplode(acl) LOOP
                EXECUTE format('GRANT %s ON DATABASE {copy} TO %s %s', item.privilege_type,
                    CASE item.grantee WHEN 0 THEN 'PUBLIC' ELSE item.grantee::regrole::text END,
                    CASE WHEN item.is_grantable THEN 'WITH GRANT OPTION' END);
            END LOOP;
            IF remark IS NOT NULL THEN
                EXECUTE format('COMMENT ON DATABASE {copy} IS %L', remark);
            END IF;
        END $$
        """;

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
        var builder = CreateSuperuserBuilder(database);
        builder.Pooling = false;
        builder.Options += $" {ResetOptions}";
        builder.Enlist = false;
        var connection = new NpgsqlConnection(builder.ConnectionString);
        await connection.OpenAsync(cancellationToken).ConfigureAwait(false);
        return connection;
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

    private NpgsqlConnectionStringBuilder CreateSuperuserBuilder(string database)
    {
        var builder = CreateConnectionStringBuilder(Port, database, Superuser, SuperuserPassword);

        // Copying a large template takes longer than Npgsql's 30 s.
        builder.CommandTimeout = 600;
        builder.ApplicationName = ApplicationName;
        builder.Options = SuperuserOptions;
        builder.ServerCompatibilityMode = ServerCompatibilityMode.NoTypeLoading;
        return builder;
    }
}
