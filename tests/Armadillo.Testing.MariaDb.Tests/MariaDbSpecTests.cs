using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using MySqlConnector;

namespace Armadillo.Testing.MariaDb.Tests;

public sealed class MariaDbSpecTests
{
    private const string OddDatabase = "-s`h'o\"p_ ;ü";
    internal const string OddUser = "o'd\"d\\ ;ü";
    internal const string OddPassword = " top-secret'\"\\n#;=\n{port} ü ";

    [Fact]
    public async Task A_user_with_any_name_gets_the_main_database_and_its_copies_but_no_other()
    {
        await using var tests = await Series.StartAsync(() => new Shop());
        var main = tests.Fixture.ConnectionString;
        await using var kept = await tests.Fixture.CreateDatabaseAsync();

        var output = await tests.RunAsync(async () =>
        {
            const string Identity = "SELECT concat_ws('|', database(), current_user(), @@max_connections, n) FROM total";
            Assert.Equal($"{OddDatabase}|{OddUser}@%|77|2", await MariaDbQuery.RunWithBothDriversAsync(main, Identity));
            await Assert.ThrowsAsync<MySqlException>(() => MariaDbQuery.RunAsync(main, "CREATE DATABASE `-s``h'o\"pX ;ü`"));
            await MariaDbQuery.RunAsync(main, "DELETE FROM items");
            Assert.Equal("2", await MariaDbQuery.RunWithBothDriversAsync(kept.ConnectionString, "CALL count_items()"));
        });
        await tests.RunAsync(async () =>
        {
            var copy = await tests.Fixture.CreateDatabaseAsync();
            await copy.DisposeAsync();
            await Assert.ThrowsAsync<MySqlException>(() => MariaDbQuery.RunAsync(copy.ConnectionString, "DO 0"));
        });

        Assert.Equal(("", "2"), (output, await MariaDbQuery.RunAsync(main, "SELECT n FROM total")));
    }

    [Fact]
    public async Task Migrations_that_fill_only_another_database_fail_with_the_remedy()
    {
        var migration = SqlMigration.FromSql("CREATE DATABASE shop; USE shop; CREATE TABLE items (id int)");
        var spec = new MariaDbSpec { Migrations = [migration], LoadTimeZones = false };
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();

        var failure = await Assert.ThrowsAsync<TopologyStartException>(
            () => services.GetRequiredService<ITopologyStarter>().StartAsync(spec.ToTopologySpec()));

        Assert.Contains("would be empty. Set Database = \"shop\"", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flag_that_the_server_would_turn_off_fails_the_start()
    {
        var settings = new Dictionary<string, string> { ["innodb_force_primary_key"] = "", ["sql_mode"] = "" };
        var spec = new MariaDbSpec { Settings = settings, LoadTimeZones = false };
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();

        var failure = await Assert.ThrowsAsync<TopologyStartException>(
            () => services.GetRequiredService<ITopologyStarter>().StartAsync(spec.ToTopologySpec()));

        Assert.Matches("innodb.force.primary.key is a flag.*Write \"ON\"", failure.Message);
        Assert.DoesNotMatch("sql.mode is a flag", failure.Message);
    }

    [Fact]
    public async Task A_named_default_time_zone_applies_before_and_after_a_restart()
    {
        const string Query = "SELECT concat(@@time_zone, ' ', hour(from_unixtime(3600)))";
        var spec = new MariaDbSpec
        {
            Settings = new Dictionary<string, string> { ["default_time_zone"] = "Asia/Tokyo", ["log_error"] = "elsewhere.log" },
            LoadTimeZones = false,
        };
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(spec);
        var server = topology.Instances[0];

        Assert.Equal("Asia/Tokyo 10", await MariaDbQuery.RunAsync(server.Access["connectionString"], Query));
        await server.KillAsync();
        await server.RestartAsync();
        Assert.Equal("Asia/Tokyo 10", await MariaDbQuery.RunAsync(server.Access["connectionString"], Query));
    }

    [Fact]
    public async Task A_given_password_is_in_no_command_line_and_no_kept_file()
    {
        var root = Directory.CreateTempSubdirectory("armadillo-passwords-").FullName;
        var spec = new MariaDbSpec
        {
            Password = OddPassword,
            Executable = InstalledProgram.Find("mariadbd", "mariadb-server"),
            Settings = new Dictionary<string, string> { ["general_log"] = "ON", ["log_output"] = "FILE" },
            LoadTimeZones = false,
        };
        await using (var services = new ServiceCollection()
            .AddArmadillo(options => (options.RootDirectory, options.Retention) = (root, Retention.Keep)).BuildServiceProvider())
        {
            await using var topology = await services.GetRequiredService<ITopologyStarter>().StartAsync(spec);
            var server = topology.Instances[0];
            await server.RestartAsync();

            Assert.Equal("root@%", await MariaDbQuery.RunWithBothDriversAsync(server.Access["connectionString"], "SELECT current_user()"));
            Assert.Equal($"root:{OddPassword}", Uri.UnescapeDataString(new Uri(server.Access["url"]).UserInfo));
            Assert.DoesNotContain("top-secret", $"{server.Plan.CommandLine}{spec}", StringComparison.Ordinal);
        }

        var files = Directory.GetFiles(root, "*", new EnumerationOptions { RecurseSubdirectories = true });
        Assert.Contains(files, path => path.EndsWith("stderr.log", StringComparison.Ordinal));
        Assert.DoesNotContain(files, path => File.ReadAllBytes(path).AsSpan().IndexOf("top-secret"u8) >= 0);
        Directory.Delete(root, recursive: true);
    }

    [Fact]
    [NeedsNoServer]
    public void All_problems_are_named_at_once_and_without_the_password()
    {
        var spec = new MariaDbSpec
        {
            Database = "",
            User = "root",
            Superuser = false,
            ExistingServer = "Server=127.0.0.1;User ID=root;Password=a;top-secret=b",
            Settings = new Dictionary<string, string> { ["--sql-mode"] = "", ["bind-address"] = "127.0.0.1" },
        };

        var message = Assert.Throws<SpecException>(spec.ToTopologySpec).Message;

        string[] problems = ["Database is empty", "root always", "leading dashes", "set by this library", "not valid", "cannot be applied"];
        Assert.All(problems, problem => Assert.Contains(problem, message, StringComparison.Ordinal));
        Assert.DoesNotContain("top-secret", message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/nonexistent/mysqld", "was not found")]
    [InlineData("true", "is not a working server")]
    public async Task An_executable_must_be_a_server(string executable, string expected)
    {
        await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
        var starter = services.GetRequiredService<ITopologyStarter>();

        var error = await Assert.ThrowsAnyAsync<Exception>(() => starter.StartAsync(new MariaDbSpec { Executable = executable }));

        Assert.Contains(expected, error.Message, StringComparison.Ordinal);
    }

    private sealed class Shop() : MariaDbFixture(
        SqlMigration.FromSql("""
            CREATE TABLE items (id int PRIMARY KEY); INSERT INTO items VALUES (1);
            CREATE VIEW total AS SELECT count(*) AS n FROM items;
            CREATE PROCEDURE count_items() SELECT n FROM `-s``h'o"p_ ;ü`.total
            """),
        SqlMigration.FromCode("code", static (address, _) => MariaDbQuery.RunAsync(address, "INSERT INTO items VALUES (2)")))
    {
        protected override MariaDbSpec Configure(MariaDbSpec spec) => spec with
        {
            Database = OddDatabase,
            User = OddUser,
            Password = OddPassword,
            Settings = new Dictionary<string, string> { ["MAX_CONNECTIONS"] = "77" },
            LoadTimeZones = false,
        };
    }
}
