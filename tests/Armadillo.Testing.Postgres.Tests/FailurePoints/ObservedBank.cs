using System.Diagnostics;
using System.Globalization;
using Armadillo.Testing.Tests.Baselines;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.FailurePoints;

/// <summary>A server behind PgBouncer. Its table <c>traps</c> makes the writes to <c>payments</c> fail for real.</summary>
[ObserveConnections]
public sealed class ObservedBank() : PostgresFixture(SqlMigration.FromSql(Schema))
{
    public const string Order = "INSERT INTO orders VALUES (1)";
    public const string Payment = "INSERT INTO payments VALUES (1)";

    private const string Schema = """
        CREATE TABLE orders (id int);
        CREATE TABLE payments (id int);
        CREATE TABLE accounts (id int PRIMARY KEY, balance int, code int CONSTRAINT one_code UNIQUE DEFERRABLE);
        INSERT INTO accounts VALUES (1, 100, 1), (2, 100, 2);
        CREATE TABLE traps (moment text);
        CREATE SEQUENCE sprung;
        CREATE FUNCTION spring() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            IF EXISTS (SELECT FROM traps WHERE moment = TG_NAME) THEN
                IF nextval('sprung') = 1 THEN RAISE SQLSTATE '40001'; END IF;
            END IF;
            RETURN NEW;
        END $$;
        CREATE TRIGGER statement AFTER INSERT ON payments FOR EACH ROW EXECUTE FUNCTION spring();
        CREATE CONSTRAINT TRIGGER commit AFTER INSERT ON payments INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION spring();
        """;

    public static async Task<NpgsqlConnection> OpenAsync(string connectionString)
    {
        var connection = new NpgsqlConnection(connectionString);
        await connection.OpenAsync();
        return connection;
    }

    public static async Task RunAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        await command.ExecuteNonQueryAsync();
    }

    /// <summary>Returns what an application can tell about the outcome.</summary>
    public static async Task<string> ObserveAsync(Func<Task> action) => await Record.ExceptionAsync(action) switch
    {
        null => "ok",
        PostgresException e => string.Create(CultureInfo.InvariantCulture, $"{e.Severity} {e.SqlState} transient={e.IsTransient}"),
        var other => $"{other.GetType().Name}({(other.GetBaseException() as PostgresException)?.SqlState})",
    };

    public static Task<string?> ReadRowsAsync(PostgresDatabase database) => database.ExecuteScalarAsync<string>("""
        SELECT format('%s orders, %s payments, %s accounts', (SELECT count(*) FROM orders), (SELECT count(*) FROM payments), count(*))
        FROM accounts
        """);

    /// <summary>Sends each request as a simple query, which Npgsql never does with the text of a user.</summary>
    public static async Task<string> RunPsqlAsync(TestDatabase database, string[] requests)
    {
        string[] arguments =
            [database.Url, "-XAt", "-v", "VERBOSITY=sqlstate", "-o", "/dev/stderr", .. requests.SelectMany(sql => (string[])["-c", sql])];
        using var psql = Process.Start(new ProcessStartInfo(Prerequisites.GetPath("psql"), arguments) { RedirectStandardError = true })!;
        var output = await psql.StandardError.ReadToEndAsync();
        await psql.WaitForExitAsync();

        // Only the server's own commit reports its tag before a deferred trigger has failed it.
        var lines = output.Split('\n').Where(line => line.StartsWith("ERROR", StringComparison.Ordinal) || line == "ROLLBACK");
        return string.Join('\n', lines);
    }

    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { PgBouncer = true, Superuser = true };
}

/// <summary>For classes that change only rows, which the reset undoes for less than a new database costs.</summary>
[CollectionDefinition(nameof(ObservedBank))]
public sealed class ExclusiveBank : ICollectionFixture<ObservedBank>;

[CollectionDefinition(nameof(BankSeries))]
public sealed class BankSeries : ICollectionFixture<SharedSeries<ObservedBank>>;
