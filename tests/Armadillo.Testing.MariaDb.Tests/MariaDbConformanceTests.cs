using Armadillo.Testing.Conformance;
using Armadillo.Testing.Tests.Baselines;
using MySqlConnector;
using Xunit.Abstractions;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>A server with every kind of object.</summary>
public sealed class FurnishedMariaDb : TopologyFixture<MariaDbSpec>
{
    private const string Schema = """
        CREATE TABLE customers (id int PRIMARY KEY AUTO_INCREMENT, name varchar(50) UNIQUE);
        CREATE TABLE orders (id int PRIMARY KEY AUTO_INCREMENT, customer int REFERENCES customers (id) ON DELETE CASCADE);
        CREATE TABLE items (id int PRIMARY KEY, `order` int REFERENCES orders (id) ON DELETE SET NULL);
        INSERT INTO customers (name) VALUES ('Łukasz'), ('Zoë'); INSERT INTO orders (customer) VALUES (1), (2);
        INSERT INTO items VALUES (1, 1);
        CREATE TABLE `odd ``name.` (f float, d double, n decimal(30, 10), b bit(9), e enum('2', '1'), s set('a', 'b'), t timestamp(6),
            y year, raw blob, latin varchar(9) CHARSET latin1, wide text CHARSET utf16, j json, g point, u uuid, ip inet6,
            hidden int INVISIBLE DEFAULT 7, twice double AS (d * 2) STORED);
        INSERT INTO `odd ``name.` VALUES (1.2345678, 0.1, 1.5, 257, '1', 'a,b', now(6), 2024, x'00ff', 'ü', 'Ł', '[1]', point(1, 2), uuid(),
            '::1', DEFAULT);
        INSERT INTO `odd ``name.` VALUES (), ();
        CREATE SEQUENCE numbers; CREATE SEQUENCE blocks INCREMENT BY 10; DO nextval(numbers);
        CREATE TABLE audit (id int PRIMARY KEY DEFAULT nextval(numbers), what text);
        CREATE TABLE accounts (id int PRIMARY KEY, balance int); INSERT INTO accounts VALUES (1, 10);
        CREATE TRIGGER second AFTER INSERT ON accounts FOR EACH ROW INSERT INTO audit (what) VALUES ('żółć');
        CREATE TRIGGER first AFTER INSERT ON accounts FOR EACH ROW PRECEDES second INSERT INTO audit (what) VALUES ('first');
        CREATE TRIGGER closed BEFORE DELETE ON accounts FOR EACH ROW INSERT INTO audit (what) VALUES ('closed');
        CREATE TABLE in_myisam (id int PRIMARY KEY AUTO_INCREMENT) ENGINE MyISAM; INSERT INTO in_myisam VALUES (1);
        CREATE TABLE in_aria (id int) ENGINE Aria; INSERT INTO in_aria VALUES (1);
        CREATE TABLE in_memory (id int) ENGINE MEMORY; INSERT INTO in_memory VALUES (1);
        CREATE TABLE in_csv (id int NOT NULL) ENGINE CSV;
        CREATE TABLE prices (amount int) WITH SYSTEM VERSIONING; INSERT INTO prices VALUES (1); UPDATE prices SET amount = 2;
        CREATE TABLE parts (id int) PARTITION BY RANGE (id) (PARTITION low VALUES LESS THAN (9), PARTITION high VALUES LESS THAN MAXVALUE);
        INSERT INTO parts VALUES (1), (10);
        CREATE VIEW names AS SELECT name FROM customers;
        CREATE PROCEDURE nothing() DO 0; CREATE FUNCTION one() RETURNS int RETURN 1;
        CREATE EVENT nightly ON SCHEDULE EVERY 1 DAY DO DO 0;
        CREATE USER reader; CREATE ROLE staff; GRANT SELECT ON customers TO reader;
        CREATE DATABASE other; CREATE TABLE other.notes (id int);
        SET GLOBAL max_connections = 321, GLOBAL time_zone = '+02:00';
        """;

    /// <summary>The time zones would be most of each dump.</summary>
    protected override MariaDbSpec Configure(MariaDbSpec spec) =>
        spec with { Migrations = [SqlMigration.FromSql(Schema)], LoadTimeZones = false };
}

public sealed class MariaDbConformanceTests(ITestOutputHelper output)
{
    /// <summary>A change may meet a lock that an earlier one of the round has left.</summary>
    private const string ShortLockWaits = "SET lock_wait_timeout = 1, innodb_lock_wait_timeout = 1;";

    private readonly List<MySqlConnection> _abandoned = [];

    [Fact]
    [Slow]
    public async Task Every_kind_of_change_is_reset()
    {
        var conformance = new ResetConformance<MariaDbServer>
        {
            Changes = [.. GetFastChanges(), .. GetSlowChanges()],
            Rounds = ResetRounds.Or(1),
            CrashDuringReset = true,
            Log = output.WriteLine,
        };

        var result = await conformance.RunAsync<FurnishedMariaDb>();

        _abandoned.ForEach(connection => connection.Dispose());
        output.WriteLine(result.ToString());
        Assert.Equal(0, result.FreshTopologies);
    }

    private static StateChange<MariaDbServer> Slow(string name, string sql) => new(name, (server, random, _) =>
        MariaDbQuery.RunAsync(server.ConnectionString, $"{ShortLockWaits}{sql.Replace("{n}", $"{random.Next(100, 1_000_000)}")}"));

    private static StateChange<MariaDbServer> Fast(string name, string sql) => Slow(name, sql) with { IsFast = true };

    private static IEnumerable<StateChange<MariaDbServer>> GetSlowChanges() =>
    [
        Slow("create a database", "CREATE DATABASE d{n}"),
        Slow("alter a database", "ALTER DATABASE app CHARACTER SET latin1"),
        Slow("drop the database", "DROP DATABASE app"),
        Slow("alter a table with a generated index", "ALTER TABLE items ADD c{n} int"),
        Slow("create a unique index beside triggers", "CREATE UNIQUE INDEX i{n} ON accounts (id, balance)"),
        Slow("alter a table with history", "SET system_versioning_alter_history = KEEP; ALTER TABLE prices ADD c{n} int"),
        Slow("replace a view", "CREATE OR REPLACE VIEW names AS SELECT {n} AS name"),
        Slow("create a trigger", "CREATE TRIGGER t{n} BEFORE UPDATE ON items FOR EACH ROW DO 0"),
        Slow("replace a procedure", "CREATE OR REPLACE PROCEDURE nothing() DO {n}"),
        Slow("drop a function", "DROP FUNCTION one"),
        Slow("create a package", "SET sql_mode = ORACLE; CREATE PACKAGE p{n} AS PROCEDURE p; END"),
        Slow("disable an event", "ALTER EVENT nightly DISABLE"),
        Slow("alter a sequence", "ALTER SEQUENCE blocks INCREMENT BY 20"),
        Slow("delete history", "DELETE HISTORY FROM prices"),
        Slow("write a CSV table", "INSERT INTO in_csv VALUES ({n})"),
        Slow("create a user", "CREATE USER u{n}"),
        Slow("set a password", "SET PASSWORD FOR reader = PASSWORD('{n}')"),
        Slow("grant a role", "GRANT staff TO reader"),
        Slow("revoke a privilege", "REVOKE SELECT ON customers FROM reader"),
        Slow("empty a system table", "DELETE FROM mysql.tables_priv"),
        Slow("change a help text", "UPDATE mysql.help_topic SET description = '{n}' ORDER BY help_topic_id DESC LIMIT 1"),
        Slow("create a server", "CREATE SERVER s{n} FOREIGN DATA WRAPPER mysql OPTIONS (HOST '127.0.0.1')"),
        Slow("install a plugin", "INSTALL SONAME 'ha_blackhole'"),
        Slow("set a global variable", "SET GLOBAL max_connections = 400, GLOBAL sql_mode = 'ANSI'"),
        Slow("set a variable that no session has", "SET GLOBAL innodb_max_dirty_pages_pct = 89.5"),
        Slow("set only the default of sessions", "SET GLOBAL long_query_time = 0.200001"),
        Slow("create a key cache", "SET GLOBAL hot.key_buffer_size = 131072"),
        Slow("configure replication", "CHANGE MASTER TO MASTER_HOST = '127.0.0.1'"),
        Slow("collect statistics", "ANALYZE TABLE customers PERSISTENT FOR ALL"),
        Slow("prepare an XA transaction", "XA START 'x'; INSERT INTO other.notes VALUES (1); XA END 'x'; XA PREPARE 'x'"),
    ];

    private IEnumerable<StateChange<MariaDbServer>> GetFastChanges() =>
    [
        Fast("insert", "INSERT INTO customers (name) VALUES ('{n}')"),
        Fast("update", "UPDATE customers SET name = concat(id, '-{n}')"),
        Fast("delete with cascades", "DELETE FROM customers"),
        Fast("roll back an insert", "BEGIN; INSERT INTO orders (customer) VALUES (NULL); ROLLBACK"),
        Fast("insert a duplicate", "INSERT IGNORE INTO customers (name) VALUES ('Zoë')"),
        Fast("insert a duplicate again", "INSERT IGNORE INTO customers (name) VALUES ('Zoë')"),
        Fast(
            "hide a write from both counters beside a duplicate",
            """
            SET GLOBAL userstat = 0; UPDATE performance_schema.setup_consumers SET enabled = 'NO' WHERE name = 'global_instrumentation';
            INSERT INTO other.notes VALUES ({n});
            SET GLOBAL userstat = 1; UPDATE performance_schema.setup_consumers SET enabled = 'YES' WHERE name = 'global_instrumentation';
            INSERT IGNORE INTO customers (name) VALUES ('Zoë')
            """),
        Fast("delete every type", "DELETE FROM `odd ``name.`"),
        Fast("fire triggers", "DELETE FROM accounts; INSERT INTO accounts VALUES ({n}, 1)"),
        Fast("use a default from a sequence", "INSERT INTO audit (what) VALUES ('{n}')"),
        Fast("use a sequence", "DO nextval(numbers)"),
        Fast("write nothing", "DO 0") with { MayLeaveNoTrace = true },
        Fast("use a sequence beside a failed insert", "DO nextval(numbers); INSERT IGNORE INTO customers (name) VALUES ('Zoë')"),
        Fast("reserve a block of ids", "DO nextval(blocks)") with { MayLeaveNoTrace = true },
        Fast("empty other engines", "DELETE FROM in_myisam; DELETE FROM in_aria; DELETE FROM in_memory"),
        Fast("write other engines", "INSERT INTO in_myisam VALUES (); UPDATE in_aria SET id = {n}; INSERT INTO in_memory VALUES ({n})"),
        Fast("truncate", "TRUNCATE items; ALTER TABLE parts TRUNCATE PARTITION high"),
        Fast("create a table", "CREATE TABLE t{n} (id int)"),
        Fast("rename a table", "RENAME TABLE other.notes TO other.t{n}"),
        Fast("add a column and a constraint", "ALTER TABLE customers ADD c{n} int, ADD CHECK (name <> '')"),
        Fast("create indexes beside triggers and foreign keys", "CREATE INDEX i{n} ON accounts (balance); CREATE INDEX i{n} ON items (id)"),
        Fast("drop a partition", "ALTER TABLE parts DROP PARTITION low"),
        Fast("alter every type", "ALTER TABLE `odd ``name.` DROP raw"),
        Fast("write another database", "SET sql_log_bin = 0; INSERT INTO other.notes VALUES ({n})"),
        Fast("write uncounted", "SET GLOBAL userstat = 0; INSERT INTO parts VALUES ({n}); SET GLOBAL userstat = 1"),
        Fast("run an idempotent migration", "CREATE TABLE IF NOT EXISTS items (id int)") with { MayLeaveNoTrace = true },
        new("leave a batch running", static (server, _, _) => MariaDbQuery.LeaveBatchAsync(server.ConnectionString, "other.notes"))
        {
            IsFast = true,
        },
        new("leave a transaction open", async (server, _, token) =>
        {
            var connection = new MySqlConnection($"{server.ConnectionString};Pooling=false");
            _abandoned.Add(connection);
            await connection.OpenAsync(token);
            await MariaDbQuery.RunAsync(connection, $"{ShortLockWaits}BEGIN; INSERT INTO orders (customer) VALUES (NULL)");
        })
        {
            IsFast = true,
        },
    ];
}
