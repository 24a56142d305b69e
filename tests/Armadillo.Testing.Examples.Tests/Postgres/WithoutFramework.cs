using Armadillo.Testing;
using Armadillo.Testing.Postgres;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Examples.Postgres.WithoutFramework;

public sealed class StartTests
{
    [Fact]
    public async Task The_server_is_reached_through_PgBouncer()
    {
        await using var services = new ServiceCollection().AddArmadillo().AddPostgres().BuildServiceProvider();
        await using var server = await services.GetRequiredService<IPostgresStarter>().StartAsync(new PostgresSpec { PgBouncer = true });

        await using var database = await server.CreateDatabaseAsync();
        await using var source = NpgsqlDataSource.Create(database.PooledConnectionString);
        await using var command = source.CreateCommand("SELECT current_database()::text");
        Assert.Equal(database.Name, await command.ExecuteScalarAsync());
    }
}
