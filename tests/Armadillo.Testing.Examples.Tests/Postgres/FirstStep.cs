using Armadillo.Testing.Postgres;
using Npgsql;

namespace Examples.Postgres.FirstStep;

#region docs/start/migrating.md
public sealed class PostgreSqlContainer : PostgresFixture
{
    public override bool TestsShareData => true;

    public string GetConnectionString() => ConnectionString;

    public Task StopAsync() => DisposeAsync().AsTask();

    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { Database = "shop", User = "clerk", Superuser = true };
}
#endregion

#region docs/start/migrating.md
public sealed class OrderDatabase : IAsyncLifetime
{
    // Before: new PostgreSqlBuilder("postgres:17").WithDatabase("shop").WithUsername("clerk").Build()
    public PostgreSqlContainer Container { get; } = new();

    public async Task InitializeAsync()
    {
        await Container.StartAsync();
        await ShopSchema.CreateAsync(Container.GetConnectionString(), CancellationToken.None);
    }

    public async Task DisposeAsync() => await Container.DisposeAsync();
}
#endregion

public sealed class ContainerTests(OrderDatabase database) : IClassFixture<OrderDatabase>
{
    private static readonly HashSet<string> _ordered = [];

    [Theory]
    [InlineData("tea")]
    [InlineData("coffee")]
    public async Task A_test_finds_the_orders_of_earlier_tests(string product)
    {
        await ExecuteAsync(database.Container, $"INSERT INTO orders VALUES ('{product}')");
        _ordered.Add(product);

        Assert.Equal((long)_ordered.Count, await ExecuteAsync(database.Container, "SELECT count(*) FROM orders"));
    }

    [Fact]
    public async Task The_server_has_the_names_of_the_container() =>
        Assert.Equal("clerk@shop", await ExecuteAsync(database.Container, "SELECT current_user || '@' || current_database()"));

    [Fact]
    public async Task Each_instance_has_a_superuser_on_a_server_of_its_own()
    {
        await using var other = new PostgreSqlContainer();
        await other.StartAsync();

        foreach (var container in (PostgreSqlContainer[])[database.Container, other])
        {
            await ExecuteAsync(container, "CREATE EXTENSION pageinspect");
            await ExecuteAsync(container, "CREATE DATABASE archive");
            await ExecuteAsync(container, "CREATE ROLE auditor SUPERUSER");
        }

        Assert.Equal(true, await ExecuteAsync(other, "SELECT to_regclass('orders') IS NULL"));
        await other.StopAsync();
        Assert.Equal(true, await ExecuteAsync(database.Container, "SELECT to_regclass('orders') IS NOT NULL"));
    }

    private static async Task<object?> ExecuteAsync(PostgreSqlContainer container, string sql)
    {
        await using var source = NpgsqlDataSource.Create(container.GetConnectionString());
        await using var command = source.CreateCommand(sql);
        return await command.ExecuteScalarAsync();
    }
}

internal static class ShopSchema
{
    public static async Task CreateAsync(string connectionString, CancellationToken cancellationToken)
    {
        await using var source = NpgsqlDataSource.Create(connectionString);
        await using var create = source.CreateCommand("CREATE TABLE orders (product text)");
        await create.ExecuteNonQueryAsync(cancellationToken);
    }
}
