using Armadillo.Testing;
using Armadillo.Testing.MariaDb;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;

namespace Examples.MariaDb.WithoutFramework;

public sealed class StartTests
{
    [Fact]
    public async Task The_connection_string_reaches_the_database()
    {
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(new MariaDbSpec { Database = "shop" });

        await using var connection = new MySqlConnection(topology["mariadb"].Access["connectionString"]);
        await connection.OpenAsync();
        await using var command = new MySqlCommand("SELECT database()", connection);
        Assert.Equal("shop", await command.ExecuteScalarAsync());
    }
}
