using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

public sealed class Orders : TopologyFixture<MariaDbSpec>
{
    private const string Schema = """
        CREATE TABLE customers (id int PRIMARY KEY AUTO_INCREMENT, name varchar(100) NOT NULL);
        CREATE TABLE orders (id int PRIMARY KEY AUTO_INCREMENT, customer int NOT NULL REFERENCES customers (id), amount int, tax int AS (amount * 2) STORED);
        INSERT INTO customers (name) VALUES ('Ana; the first');
        INSERT INTO orders (customer, amount) VALUES (1, 10);
        CREATE VIEW totals AS SELECT customer, sum(amount) AS total FROM orders GROUP BY customer;
        DELIMITER //
        CREATE TRIGGER positive BEFORE INSERT ON orders FOR EACH ROW
        BEGIN
            SET NEW.amount = abs(NEW.amount);
        END //
        CREATE PROCEDURE add_order(amount int) BEGIN INSERT INTO orders (customer, amount) VALUES (1, amount); END//
        DELIMITER ;
        CREATE SEQUENCE numbers START WITH 100;
        CREATE TABLE prices (id int DEFAULT nextval(numbers), price int) WITH SYSTEM VERSIONING;
        INSERT INTO prices (price) VALUES (5);
        -- The end.
        """;

    protected override MariaDbSpec Configure(MariaDbSpec spec) =>
        spec with { Migrations = [SqlMigration.FromSql(Schema)], LoadTimeZones = false };
}

/// <summary>Tests that ask only for a database of their own run in parallel.</summary>
public sealed class MariaDbTests(TestMariaDb database) : IClassFixture<Orders>
{
    [Theory]
    [InlineData(-1)]
    [InlineData(-2)]
    public async Task Each_test_has_a_migrated_database_of_its_own(int amount)
    {
        await using var connection = new MySqlConnection(database.ConnectionString);
        await connection.OpenAsync();
        await ExecuteAsync($"CALL add_order({amount})");

        Assert.Equal(10L - amount, Convert.ToInt64(await ExecuteAsync("SELECT total FROM totals")));
        Assert.Equal(-2L * amount, Convert.ToInt64(await ExecuteAsync("SELECT tax FROM orders WHERE id = 2")));
        Assert.Equal("Ana; the first", await ExecuteAsync("SELECT name FROM customers"));
        Assert.Equal(100, await ExecuteAsync("SELECT id FROM prices"));
        Assert.Equal(1100, await ExecuteAsync("INSERT INTO prices (price) VALUES (6) RETURNING id"));

        async Task<object?> ExecuteAsync(string sql)
        {
            await using var command = new MySqlCommand(sql, connection);
            return await command.ExecuteScalarAsync();
        }
    }
}

/// <summary>Tests that ask for the server run one after another.</summary>
public sealed class MariaDbServerTests(MariaDbServer server) : IClassFixture<Orders>
{
    [Theory]
    [InlineData("UPDATE orders SET amount = 7")]
    [InlineData("INSERT INTO prices (price) VALUES (6); CREATE SEQUENCE left_behind")]
    public async Task Each_test_finds_the_data_of_the_migrations(string change)
    {
        await using var connection = new MySqlConnection(server.ConnectionString);
        await connection.OpenAsync();
        await using var query = new MySqlCommand("SELECT concat(name, amount) FROM customers JOIN orders ON customer = customers.id", connection);
        Assert.Equal("Ana; the first10", await query.ExecuteScalarAsync());
        await using var schema = new MySqlCommand("SELECT concat((SELECT group_concat(trigger_name) FROM information_schema.triggers WHERE trigger_schema = database()), ' ', count(*)) FROM information_schema.tables WHERE table_schema = database()", connection);
        Assert.Equal("positive 5", await schema.ExecuteScalarAsync());

        await using var prices = new MySqlCommand("SELECT count(*) * 10000 + nextval(numbers) FROM prices", connection);
        Assert.Equal(11100L, Convert.ToInt64(await prices.ExecuteScalarAsync()));

        await using var command = new MySqlCommand(change, connection);
        await command.ExecuteNonQueryAsync();
    }

    [Fact]
    public async Task A_client_needs_the_password_which_no_command_line_contains()
    {
        var password = server.Instance.Access["password"];
        await using var connection = new MySqlConnection(server.ConnectionString.Replace(password, "", StringComparison.Ordinal));

        Assert.Equal(MySqlErrorCode.AccessDenied, (await Assert.ThrowsAsync<MySqlException>(() => connection.OpenAsync())).ErrorCode);
        Assert.DoesNotContain(password, server.Instance.Plan.CommandLine, StringComparison.Ordinal);
    }
}
