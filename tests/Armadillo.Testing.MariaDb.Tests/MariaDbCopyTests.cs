using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

public sealed class AnsiMariaDb : TopologyFixture<MariaDbSpec>
{
    private const string Schema = """
        ALTER DATABASE CHARACTER SET latin2;
        CREATE SEQUENCE numbers;
        CREATE TABLE "log" (id int DEFAULT nextval(numbers), note varchar(20) DEFAULT 'app.log');
        CREATE TABLE measures (f float, note text); INSERT INTO measures VALUES (1.2345678, '`app`.`log`');
        CREATE TABLE prices (amount int) WITH SYSTEM VERSIONING; INSERT INTO prices VALUES (1); UPDATE prices SET amount = 2;
        CREATE TABLE precise (x int, s bigint unsigned AS ROW START, e bigint unsigned AS ROW END, PERIOD FOR SYSTEM_TIME (s, e))
            WITH SYSTEM VERSIONING;
        INSERT INTO precise (x) VALUES (1);
        CREATE TABLE files (content longblob); INSERT INTO files VALUES (repeat(x'ff', 1100000)), (x'00');
        CREATE VIEW z AS SELECT count(app.id) AS n FROM "log" app, (SELECT 1 FROM information_schema.engines LIMIT 1) one;
        CREATE VIEW a AS SELECT n FROM z;
        CREATE TRIGGER app.logged AFTER INSERT ON app.measures FOR EACH ROW INSERT INTO "app"."log" () VALUES ();
        CREATE PROCEDURE measure() BEGIN INSERT INTO app.measures VALUES (1, 'it''s'); DO 0; END;
        CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DO DELETE FROM "log";
        CREATE USER reader; GRANT SELECT (amount) ON prices TO reader WITH GRANT OPTION; GRANT EXECUTE ON app.* TO reader;
        """;

    protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with
    {
        Arguments = ["--sql-mode=ANSI", "--max-allowed-packet=2M"],
        Migrations = [SqlMigration.FromSql(Schema)],
        LoadTimeZones = false,
    };
}

public sealed class MariaDbCopyTests(TestMariaDb database) : IClassFixture<AnsiMariaDb>
{
    private static MySqlConnection? _leaked;

    [Theory]
    [InlineData("SELECT @@character_set_database", "latin2")]
    [InlineData("SELECT concat(CAST(f AS DOUBLE), note) FROM measures", "1.2345677614212036`app`.`log`")]
    [InlineData("SELECT group_concat(amount ORDER BY amount) FROM prices FOR SYSTEM_TIME ALL", "1,2")]
    [InlineData("SELECT x FROM precise", "1")]
    [InlineData("SELECT count(*) FROM files WHERE content IN (repeat(x'ff', 1100000), x'00')", "2")]
    [InlineData("SELECT event_name FROM information_schema.events WHERE event_schema = database()", "nightly")]
    [InlineData("CALL measure(); SELECT concat_ws(' ', n, id, note, (SELECT count(*) FROM app.log)) FROM a, log", "1 1 app.log 0")]
    [InlineData("SELECT count(*) FROM mysql.columns_priv JOIN mysql.db USING (db) WHERE db LIKE 'test%'", "1")]
    public async Task A_test_database_is_a_copy_that_stands_alone(string query, string expected) =>
        Assert.Equal(expected, await MariaDbQuery.RunAsync(database.ConnectionString, query));

    [Fact]
    public async Task An_open_transaction_that_has_moved_to_another_database_does_not_hold_up_the_drop()
    {
        // The cleanup after this test is the check: it fails the test if it cannot drop the database.
        _leaked = new MySqlConnection($"{database.ConnectionString};Pooling=false");
        await _leaked.OpenAsync();
        Assert.Equal("mysql", await MariaDbQuery.RunAsync(_leaked, "BEGIN; DELETE FROM measures; USE mysql; SELECT database()"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task No_connection_of_an_earlier_test_stays_open(int number)
    {
        await using var connection = new MySqlConnection($"{database.ConnectionString};Application Name=test{number}");
        await connection.OpenAsync();

        const string Others = "SELECT count(*) FROM information_schema.processlist WHERE db <> database() AND command <> 'Killed'";
        Assert.Equal("0", await MariaDbQuery.RunAsync(connection, $"BEGIN; DELETE FROM prices; {Others}"));
    }
}
