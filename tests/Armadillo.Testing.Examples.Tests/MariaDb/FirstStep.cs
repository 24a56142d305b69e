using Armadillo.Testing.MariaDb;
using MySqlConnector;

namespace Examples.MariaDb.FirstStep;

public sealed class MariaDbContainer : MariaDbFixture
{
    public override bool TestsShareData => true;
}

public sealed class ContainerTests
{
    [Fact]
    public async Task The_user_has_global_privileges()
    {
        await using var container = new MariaDbContainer();
        await container.StartAsync();
        await using var connection = new MySqlConnection(container.ConnectionString);
        await connection.OpenAsync();

        await using var command = new MySqlCommand(
            "CREATE DATABASE archive; CREATE USER auditor; GRANT ALL ON archive.* TO auditor; SELECT current_user()", connection);

        Assert.StartsWith("root@", (string?)await command.ExecuteScalarAsync(), StringComparison.Ordinal);
    }
}
