using Armadillo.Testing.MariaDb;
using Armadillo.Testing.MongoDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.RabbitMq;
using Armadillo.Testing.Redis;
using Armadillo.Testing.Tests;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Kits.Tests;

public sealed class PoolTests
{
    [Fact]
    [Needs("redis-server")]
    public Task Parallel_classes_get_a_Redis_server_each() => PooledClasses.CheckAsync<Pooled<RedisSpec>, RedisSpec>();

    [Fact]
    [Needs("mariadbd")]
    [MatrixOnly(nameof(Parallel_classes_get_a_Redis_server_each))]
    public Task Parallel_classes_get_a_MariaDb_server_each() => PooledClasses.CheckAsync<Pooled<MariaDbSpec>, MariaDbSpec>();

    [Fact]
    [Needs("mongod")]
    [MatrixOnly(nameof(Parallel_classes_get_a_Redis_server_each))]
    public Task Parallel_classes_get_a_MongoDb_server_each() => PooledClasses.CheckAsync<Pooled<MongoDbSpec>, MongoDbSpec>();

    [Fact]
    [Needs("rabbitmq-server")]
    [MatrixOnly(nameof(Parallel_classes_get_a_Redis_server_each))]
    public Task Parallel_classes_get_a_RabbitMq_server_each() => PooledClasses.CheckAsync<Pooled<RabbitMqSpec>, RabbitMqSpec>();

    [Fact]
    [Needs("postgres")]
    public async Task Classes_with_isolated_resources_need_no_second_server()
    {
        await using var classes = new PooledClasses();
        var isolated = typeof(Tuple<Pooled<PostgresSpec>, TestDatabase>);

        var first = (Pooled<PostgresSpec>)(await classes.BeginAsync(isolated))[0];
        var exclusive = await classes.BeginAsync<Pooled<PostgresSpec>>();
        var second = (Pooled<PostgresSpec>)(await classes.BeginAsync(isolated))[0];

        Assert.Same(first.Topology, second.Topology);
        Assert.NotSame(first.Topology, exclusive.Topology);
    }

    [Fact]
    [Needs("redis-server")]
    public async Task Parallel_classes_with_a_TestRedis_get_a_server_each()
    {
        await using var classes = new PooledClasses();
        var testClass = typeof(Tuple<Pooled<RedisSpec>, TestRedis>);

        var first = (Pooled<RedisSpec>)(await classes.BeginAsync(testClass))[0];
        var second = (Pooled<RedisSpec>)(await classes.BeginAsync(testClass))[0];

        Assert.NotSame(first.Topology, second.Topology);
    }

    [Fact]
    [Needs("postgres")]
    public async Task The_migrations_of_a_pool_run_once()
    {
        await using var classes = new PooledClasses();

        var shops = await Task.WhenAll(classes.BeginAsync<Shop>(), classes.BeginAsync<Shop>());

        Assert.NotSame(shops[0].Topology, shops[1].Topology);
        Assert.Equal(await shops[0].ReadMarkAsync(), await shops[1].ReadMarkAsync());
    }

    private sealed class Pooled<TSpec> : TopologyFixture<TSpec>
        where TSpec : ITopologySpec, new()
    {
        protected override void ConfigureServices(IServiceCollection services) => PooledClasses.UsePool(services, 8);
    }

    private sealed class Shop() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE marks AS SELECT pg_backend_pid()"))
    {
        public async Task<object?> ReadMarkAsync()
        {
            await using var source = Npgsql.NpgsqlDataSource.Create(ConnectionString);
            return await source.CreateCommand("TABLE marks").ExecuteScalarAsync();
        }

        protected override void ConfigureServices(IServiceCollection services) => PooledClasses.UsePool(services, 8);
    }
}
