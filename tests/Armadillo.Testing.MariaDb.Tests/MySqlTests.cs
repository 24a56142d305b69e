using System.Data.Common;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Armadillo.Testing.Conformance;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;
using OraclesConnection = MySql.Data.MySqlClient.MySqlConnection;
using Xunit.Abstractions;

namespace Armadillo.Testing.MariaDb.Tests;

public class FurnishedMySql() : MariaDbFixture(SqlMigration.FromSql(Schema), SqlMigration.FromSql(ExistingServerChecks.ForeignData))
{
    private const string Schema = """
        CREATE TABLE customers (id int PRIMARY KEY AUTO_INCREMENT, name varchar(50) UNIQUE);
        CREATE TABLE orders (id int PRIMARY KEY AUTO_INCREMENT, customer int,
            FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE);
        CREATE TABLE unused (id int PRIMARY KEY AUTO_INCREMENT);
        INSERT INTO customers (name) VALUES ('Łukasz'), ('Zoë'); INSERT INTO orders (customer) VALUES (1), (2);
        CREATE TABLE types (f float, d double, n decimal(30, 10), b bit(9), e enum('2', '1'), s set('a', 'b'), t timestamp(6), y year,
            raw blob, latin varchar(9) CHARSET latin1, j json, g point, hidden int DEFAULT 7 INVISIBLE, twice double AS (d * 2) STORED,
            made datetime DEFAULT (now()));
        INSERT INTO types VALUES (1.2345678, 0.1, 1.5, 257, '1', 'a,b', now(6), 2024, x'00ff', 'ü', '["Ł"]', point(1, 2), DEFAULT, DEFAULT);
        CREATE TABLE audit (id int); CREATE TABLE in_memory (id int) ENGINE MEMORY; INSERT INTO in_memory VALUES (1);
        CREATE TRIGGER audited AFTER INSERT ON audit FOR EACH ROW BEGIN DELETE FROM app.orders; DO 0; END;
        LOAD DATA LOCAL INFILE '/dev/null' INTO TABLE in_memory;
        CREATE VIEW names AS SELECT name FROM customers;
        CREATE FUNCTION answer() RETURNS int DETERMINISTIC RETURN 1;
        CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DO DO 0;
        CREATE USER reader; GRANT SELECT ON customers TO reader;
        SET GLOBAL max_connections = 321;
        """;

    protected override MariaDbSpec Configure(MariaDbSpec spec) =>
        spec with { Executable = Prerequisites.MySqlServer, User = "admin", Password = MariaDbSpecTests.OddPassword, Superuser = true };

    /// <summary>The quiet period is long, so that a stalled test machine does not look like a finished worker.</summary>
    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => options.QuietPeriod = TimeSpan.FromSeconds(1));
}

/// <summary>The time zones would be most of each dump.</summary>
public class DumpedMySql : FurnishedMySql
{
    protected override MariaDbSpec Configure(MariaDbSpec spec) => base.Configure(spec) with { LoadTimeZones = false };
}

public sealed class ZurichMySql : FurnishedMySql
{
    /// <summary>Its guests create a trigger without the privilege SUPER.</summary>
    protected override MariaDbSpec Configure(MariaDbSpec spec) =>
        base.Configure(spec) with { Arguments = ["--default-time-zone=Europe/Zurich", "--log-bin-trust-function-creators=1"] };
}

/// <summary>Repeats what other classes show on MariaDB.</summary>
[Needs("mysql")]
[MatrixOnly(nameof(MySqlResetTests))]
[Slow]
public sealed class MySqlTests(ZurichMySql fixture) : IClassFixture<ZurichMySql>
{
    private FurnishedMySql MySql => fixture;

    [Fact]
    public async Task It_knows_named_time_zones() => Assert.Equal(
        "14", await MariaDbQuery.RunAsync(MySql.ConnectionString, "SELECT hour(CONVERT_TZ('2024-07-01 12:00', 'UTC', 'Europe/Berlin'))"));

    [Fact]
    public async Task A_named_default_time_zone_applies() =>
        Assert.Equal("Europe/Zurich", await MariaDbQuery.RunAsync(MySql.ConnectionString, "SELECT @@time_zone"));

    [Fact]
    public async Task It_serves_as_an_existing_server()
    {
        var checks = new ExistingServerChecks(MySql.Server, $"{Prerequisites.MySqlServer}ump", Prerequisites.MySqlServer);

        await checks.AssertResetsAndCopiesAsync(checks.Spec);
        await checks.AssertWaitsForOpenTransactionAsync();
        await checks.AssertRemovesOnlyAbandonedAsync();
        await checks.AssertConfinesSuperuserAsync();
        var developer = new DeveloperServer(MySql.Server, Prerequisites.MySqlServer[..^1]);
        await checks.AssertLeavesNoTraceAsync(new SeededRuns(developer, checks.Spec, seed: 7).AssertForeignDataStaysAsync);
    }

    [Fact]
    public async Task Committed_rows_survive_a_kill()
    {
        await MariaDbQuery.RunAsync(MySql.ConnectionString, "INSERT INTO unused VALUES (42)");
        await MySql.Server.Instance.KillAsync();
        await MySql.Server.Instance.RestartAsync();

        Assert.Equal("42", await MariaDbQuery.RunWithBothDriversAsync(MySql.ConnectionString, "SELECT id FROM unused"));
    }
}

/// <summary>One series on one server, because MySQL takes seconds to initialize.</summary>
[Needs("mysql")]
[Slow]
public sealed class MySqlResetTests(ITestOutputHelper output)
{
    [Fact]
    public async Task Copies_and_failure_points_work_and_changes_are_reset()
    {
        await using var abandoned = new MySqlConnection();
        var conformance = new ResetConformance<MariaDbServer>
        {
            Changes =
            [
                new("use the server", static (server, _, _) => UseAsync(server)),
                Change("insert", "INSERT INTO customers (name) VALUES (uuid()); INSERT INTO unused VALUES ()") with { IsFast = true },
                Change("delete", "DELETE FROM customers; DELETE FROM types; DELETE FROM in_memory") with { IsFast = true },
                Change("truncate", "TRUNCATE orders") with { IsFast = true },
                Change("change tables", "RENAME TABLE unused TO other; ALTER TABLE types DROP j") with { IsFast = true },
                new("leave a transaction open", async (server, _, token) =>
                {
                    abandoned.ConnectionString = $"{server.ConnectionString};Pooling=false";
                    await abandoned.OpenAsync(token);
                    await MariaDbQuery.RunAsync(abandoned, "BEGIN; INSERT INTO orders (customer) VALUES (NULL)");
                })
                {
                    IsFast = true,
                },
                new("leave a batch running", static (server, _, _) => MariaDbQuery.LeaveBatchAsync(server.ConnectionString, "unused"))
                {
                    IsFast = true,
                },
                Change("fire a trigger", "INSERT INTO audit VALUES (1)"),
                Change("drop a function", "DROP FUNCTION answer"),
                Change("revoke a privilege", "REVOKE SELECT ON customers FROM reader"),
                Change("set a global variable", "SET PERSIST max_connections = 400"),
            ],
            Rounds = 0,
            Log = output.WriteLine,
        };

        Assert.Equal(0, (await conformance.RunAsync<ObservedDumpedMySql>()).FreshTopologies);
    }

    [Fact]
    public Task Full_text_scores_do_not_depend_on_earlier_tests() =>
        FullTextScores.AssertStayAsync(new MariaDbSpec { Executable = Prerequisites.MySqlServer });

    private static StateChange<MariaDbServer> Change(string name, string sql) =>
        new(name, (server, _, _) => MariaDbQuery.RunAsync(server.ConnectionString, sql));

    private static async Task UseAsync(MariaDbServer server)
    {
        await AssertThatATestDatabaseIsACopyForBothDriversAsync(server);
        await AssertThatAPointHitsBothDriversAsync(server, server.ConnectionString);
        await AssertThatTheClientProgramsOfMariaDbAreRefusedAsync(server);
        await AssertThatAWaitForAnIdleSystemSeesEachWriteToARowAsync(server);
        await AssertThatClientsWithTlsAreReadAsync(server);
        await AssertThatItRefusesWhatADefaultServerRefusesAsync(server);
    }

    private static async Task AssertThatItRefusesWhatADefaultServerRefusesAsync(MariaDbServer server)
    {
        await using var connection = new MySqlConnection($"{server.ConnectionString};Pooling=false");
        await connection.OpenAsync();

        Assert.Equal("0", await MariaDbQuery.RunAsync(connection, "SELECT @@local_infile"));
        var missing = await Assert.ThrowsAsync<MySqlException>(() => MariaDbQuery.RunAsync(connection, "SELECT @forgotten"));
        Assert.Contains("must be defined", missing.Message, StringComparison.Ordinal);
        await using var copy = await server.CreateDatabaseAsync();
        var unsafeFunction = await Assert.ThrowsAsync<MySqlException>(() => copy.ExecuteAsync("CREATE FUNCTION f() RETURNS int RETURN 1"));
        Assert.Equal(MySqlErrorCode.BinLogUnsafeRoutine, unsafeFunction.ErrorCode);
    }

    private static async Task AssertThatATestDatabaseIsACopyForBothDriversAsync(MariaDbServer server)
    {
        const string Row =
            "SELECT concat_ws('|', f + 0e0, d, n, b + 0, e, s, t, y, hex(raw), latin, j, st_astext(g), hidden, made) FROM types";
        await using var copy = await server.CreateDatabaseAsync();

        await MariaDbQuery.RunAsync(copy.ConnectionString, "INSERT INTO audit VALUES (answer())");

        const string Orders = "SELECT concat(count(*), (SELECT count(*) FROM app.orders), (SELECT count(*) FROM names)) FROM orders";
        Assert.Equal("022", await MariaDbQuery.RunWithBothDriversAsync(copy.ConnectionString, Orders));
        Assert.Equal(await MariaDbQuery.RunAsync(server.ConnectionString, Row), await MariaDbQuery.RunAsync(copy.ConnectionString, Row));
    }

    private static async Task AssertThatAPointHitsBothDriversAsync(MariaDbServer server, string address)
    {
        await using var point = await server.Instance.FailurePoints.SetAsync(Requests.Writing("unused"), MariaDbErrors.Deadlock);
        foreach (var connection in (DbConnection[])[new MySqlConnection(address), new OraclesConnection(address)])
        {
            await using var closesConnection = connection;
            await connection.OpenAsync();
            await using var command = connection.CreateCommand();
            command.CommandText = "INSERT INTO unused VALUES ()";

            await Assert.ThrowsAnyAsync<DbException>(command.ExecuteNonQueryAsync);
            await command.PrepareAsync();
            await Assert.ThrowsAnyAsync<DbException>(command.ExecuteNonQueryAsync);
        }

        Assert.Equal((4, "0"), (await point.CountHitsAsync(), await MariaDbQuery.RunAsync(address, "SELECT count(*) FROM unused")));
    }

    private static async Task AssertThatClientsWithTlsAreReadAsync(MariaDbServer server)
    {
        // After the restart, no password is in the server's cache, so each first login needs TLS.
        await MariaDbQuery.RunAsync(server.ConnectionString, """
            CREATE USER own IDENTIFIED BY 'secret'; CREATE USER certified IDENTIFIED BY 'secret' REQUIRE X509;
            GRANT ALL ON app.* TO own, certified
            """);
        await server.Instance.KillAsync();
        await server.Instance.RestartAsync();
        var given = new MySqlConnectionStringBuilder(server.ConnectionString);
        var own = $"Server={given.Server};Port={given.Port};Database=app;Password=secret;Pooling=false;User ID=own";
        var files = server.Instance.Directories.Data;
        var certified = $"{own};User ID=certified;SSL Mode=VerifyCA;SslCa={files}/ca.pem;"
            + $"SslCert={files}/client-cert.pem;SslKey={files}/client-key.pem";

        foreach (var address in (string[])[own, $"{own};SSL Mode=Required;TlsVersion=TLS 1.2", certified])
        {
            var sent = await server.RecordRequestsAsync(() => MariaDbQuery.RunAsync(address, "SELECT name FROM customers"));
            sent.AssertExactly(1, Requests.Reading("customers"));
            var large = new string('x', 6_000_000);
            Assert.Equal(large, await MariaDbQuery.RunAsync(address, $"SELECT '{large}'"));
        }

        await AssertThatAnIssuedCertificateLogsInAsync(server, own);
        await using (await server.Instance.FailurePoints.SetAsync(Requests.Login, MariaDbErrors.WrongPassword))
        {
            Assert.Equal(1045, (await Assert.ThrowsAsync<MySqlException>(() => MariaDbQuery.RunAsync(own, "DO 0"))).Number);
        }

        await AssertThatAPointHitsBothDriversAsync(server, own);
    }

    private static async Task AssertThatAWaitForAnIdleSystemSeesEachWriteToARowAsync(MariaDbServer server)
    {
        await using var connection = new MySqlConnection($"{server.ConnectionString};Pooling=false");
        await connection.OpenAsync();

        var wait = server.Baselines.Topology.WaitUntilIdleAsync(TimeSpan.FromSeconds(2));
        for (var step = 0; !wait.IsCompleted; step++)
        {
            await MariaDbQuery.RunAsync(connection, $"UPDATE customers SET name = 'step {step}' WHERE id = 2; DO sleep(0.01)");
        }

        var error = await Assert.ThrowsAsync<WaitTimeoutException>(() => wait);
        Assert.Contains("""ExcludeFromReset = ["customers"]""", error.Message, StringComparison.Ordinal);
    }

    private static async Task AssertThatTheClientProgramsOfMariaDbAreRefusedAsync(MariaDbServer server)
    {
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        var spec = new MariaDbSpec { ExistingServer = server.ConnectionString, Executable = "mariadb" };

        var error = await Assert.ThrowsAnyAsync<Exception>(() => services.GetRequiredService<ITopologyStarter>().StartAsync(spec));

        Assert.Contains("MySQL's client program 'mysql' is not installed", error.Message, StringComparison.Ordinal);
    }

    private static async Task AssertThatAnIssuedCertificateLogsInAsync(MariaDbServer server, string address)
    {
        var (data, files) = (server.Instance.Directories.Data, server.Instance.Directories.Temporary);
        using var authority = X509Certificate2.CreateFromPemFile($"{data}/ca.pem", $"{data}/ca-key.pem");
        using var key = RSA.Create(2048);
        using var issued = new CertificateRequest("CN=billing", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .Create(authority, authority.NotBefore, authority.NotAfter, [7]);
        await File.WriteAllTextAsync($"{files}/c.pem", issued.ExportCertificatePem());
        await File.WriteAllTextAsync($"{files}/k.pem", key.ExportPkcs8PrivateKeyPem());
        await MariaDbQuery.RunAsync(server.ConnectionString, "ALTER USER certified REQUIRE SUBJECT '/CN=billing'");

        var login = $"{address};User ID=certified;SslCert={files}/c.pem;SslKey={files}/k.pem";

        Assert.Equal("certified@%", await MariaDbQuery.RunAsync(login, "SELECT current_user()"));
    }

    [ObserveConnections]
    private sealed class ObservedDumpedMySql : DumpedMySql;
}
