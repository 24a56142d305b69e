using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

public sealed class TestDatabaseTests(Shop shop, TestDatabase database) : IClassFixture<Shop>
{
    public static TheoryData<int> Tries => [.. Enumerable.Range(0, 2)];

    [Theory]
    [MemberData(nameof(Tries))]
    public async Task Each_test_sees_the_migrated_data_but_no_changes_by_other_tests(int quantity)
    {
        Assert.Equal(2, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM products"));
        Assert.Equal(0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM orders"));

        Assert.Equal(1, await database.ExecuteAsync("INSERT INTO orders (product, quantity) SELECT id, $1 FROM products WHERE name = $2", [quantity + 1, "tea"]));

        Assert.Equal(quantity + 1, await database.ExecuteScalarAsync<int>("SELECT quantity FROM orders"));
    }

    [Fact]
    public async Task Its_user_owns_everything_but_is_not_a_superuser()
    {
        await database.ExecuteAsync("ALTER TABLE products ADD COLUMN weight integer");
        await database.ExecuteAsync("DROP TABLE orders");

        Assert.False(await database.ExecuteScalarAsync<bool>("SELECT usesuper FROM pg_user WHERE usename = current_user"));
        Assert.Equal(database.User, await database.ExecuteScalarAsync<string>("SELECT pg_get_userbyid(datdba)::text FROM pg_database WHERE datname = $1", [database.Name]));
    }

    [Fact]
    public async Task Its_connection_string_works_for_the_code_under_test()
    {
        await using var connection = new NpgsqlConnection(database.ConnectionString);
        await connection.OpenAsync();

        Assert.Equal((database.Host, database.Port, database.Name), (connection.Host, connection.Port, connection.Database));
        Assert.StartsWith($"postgresql://{database.User}:", database.Url, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Its_commands_are_on_the_timeline()
    {
        await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync("SELECT * FROM cupboards"));

        Assert.Contains(shop.Topology.Parts.Requests.Requests, request => request is { Text: "SELECT * FROM cupboards", Result: "42P01", HasFailed: true });
    }

    [Fact]
    public async Task The_polls_of_a_wait_for_an_idle_system_are_not_on_the_timeline()
    {
        await using var system = new Shop();
        await system.StartAsync();

        await system.WaitUntilIdleAsync(TimeSpan.FromMinutes(1));

        Assert.DoesNotContain(system.Topology.Parts.Requests.Requests, request => IsPoll(request.Text));

        static bool IsPoll(string statement) => statement.Contains("pg_snapshot_xip", StringComparison.Ordinal);
    }
}
