using System.Runtime.Versioning;
using Armadillo.Testing.WebProgram;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>A system of PostgreSQL, Redis and a web application.</summary>
public sealed class SystemFixtureTests(SystemFixtureTests.Till till, TestDatabase database) : IClassFixture<SystemFixtureTests.Till>
{
    [Fact]
    public async Task Each_server_finds_the_others_by_name()
    {
        var web = till["web"].HttpClient;
        Assert.Equal(till["db-pgbouncer"].Access["connectionString"], await web.GetStringAsync("/setting/ConnectionStrings.Till"));
        Assert.Equal(till["db"].Access["url"], await web.GetStringAsync("/setting/Direct"));
        Assert.Equal(till["cache"].Address, await till["web"].HttpClient.GetStringAsync("/setting/Cache"));
        await using var dataSource = NpgsqlDataSource.Create(till["db-pgbouncer"].Access["connectionString"]);
        await using var command = dataSource.CreateCommand("SELECT count(*) FROM sales");
        Assert.Equal(1L, await command.ExecuteScalarAsync());
    }

    /// <summary>Under root, PostgreSQL runs as another user, who must pass through the directory of the topology.</summary>
    [Fact]
    [SupportedOSPlatform("linux")]
    public void Other_users_can_read_no_file_of_the_system()
    {
        const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

        Assert.Equal(Private, File.GetUnixFileMode(till.Topology.Workspace.Directory) & ~UnixFileMode.GroupExecute);
        Assert.All(till.Topology.Instances, instance => Assert.Equal(Private, File.GetUnixFileMode(instance.Directories.Root)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Each_test_finds_the_data_of_the_application_as_the_migrations_made_it(int run)
    {
        Assert.Equal(till["db"].Access["database"], database.Name);

        Assert.Equal(1, await database.ExecuteAsync("UPDATE sales SET id = id + $1", [run]));

        Assert.Equal(run, await database.ExecuteScalarAsync<int>("SELECT id FROM sales"));
    }

    [Fact]
    public void A_server_is_available_as_the_type_of_its_kit()
    {
        Assert.Equal(till["db"], till.GetServer<PostgresServer>().Instance);
        Assert.Equal(till["db"], till.GetServer<PostgresServer>("db").Instance);
        Assert.Contains("There are: db", Assert.Throws<KeyNotFoundException>(() => till.GetServer<PostgresServer>("cache")).Message, StringComparison.Ordinal);
    }

    public sealed class Till() : SystemFixture(
        new ApplicationSpec<Settings>("web")
        {
            Environment =
            {
                ["ConnectionStrings__Till"] = "{db:connectionString}",
                ["Direct"] = "{db:ownerUrl}",
                ["Cache"] = "{cache:address}",
            },
        },
        new PostgresSpec
        {
            Name = "db",
            PgBouncer = true,
            Migrations = [SqlMigration.FromSql("CREATE TABLE sales (id integer); INSERT INTO sales VALUES (0)")],
        },
        new ServerSpec("redis-server", "--bind", "{listen}", "--port", "{port}", "--dir", "{data}")
        {
            Name = "cache",
            ResetDataDirectory = false,
        });
}

/// <summary>Tests that ask for nothing else than a database run in parallel, each with its own.</summary>
public sealed class SystemDatabaseTests(TestDatabase database) : IClassFixture<SystemFixtureTests.Till>
{
    [Fact]
    public async Task A_test_that_asks_only_for_a_database_does_not_get_that_of_the_application()
    {
        Assert.NotEqual("test_1", database.Name);
        Assert.Equal(0, await database.ExecuteScalarAsync<int>("SELECT id FROM sales"));
    }
}
