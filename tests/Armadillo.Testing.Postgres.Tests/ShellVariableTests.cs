namespace Armadillo.Testing.Postgres.Tests;

/// <summary>Runs when no other test does, because it changes the variables of the test process.</summary>
[CollectionDefinition(nameof(ShellVariableTests), DisableParallelization = true)]
[Collection(nameof(ShellVariableTests))]
public sealed class ShellVariableTests : ServerTestBase, IDisposable
{
    private static readonly Dictionary<string, string> _variables = new(StringComparer.Ordinal)
    {
        ["PGTZ"] = "Asia/Tokyo",
        ["PGDATESTYLE"] = "German",
        ["PGHOSTADDR"] = "127.0.0.99",
        ["PGSERVICE"] = "elsewhere",
        ["PGSSLNEGOTIATION"] = "direct",
        ["PGOPTIONS"] = "-c search_path=other",
        ["PGCLIENTENCODING"] = "LATIN1",
    };

    public ShellVariableTests()
    {
        foreach (var (name, value) in _variables)
        {
            Environment.SetEnvironmentVariable(name, value);
        }
    }

    public void Dispose()
    {
        foreach (var name in _variables.Keys)
        {
            Environment.SetEnvironmentVariable(name, null);
        }
    }

    [Fact]
    public async Task They_change_no_migration()
    {
        const string Settings = "SELECT concat_ws(' ', current_setting('timezone'), current_setting('datestyle'), current_setting('search_path'))";
        var migration = SqlMigration.FromSql($"CREATE TABLE written AS {Settings} AS settings");
        await using var server = await StartAsync(new PostgresSpec { Migrations = [migration], CacheDirectory = Cache });
        await using var database = await server.CreateDatabaseAsync();

        const string Expected = "GMT ISO, MDY \"$user\", public";
        Assert.Equal(Expected, await database.ExecuteScalarAsync<string>("SELECT settings FROM written"));
        Assert.Equal(Expected, await database.ExecuteScalarAsync<string>(Settings));
    }

    [Fact]
    public async Task They_do_not_send_applications_to_another_server()
    {
        await using var server = await StartAsync();

        var application = await server.StartApplicationAsync(new ApplicationSpec("shell", "sh", "-c", "env | grep ^PG; exec sleep 1000")
        {
            MigrationCommand = ["sh", "-c", "psql \"$DATABASE_URL\" -c 'CREATE TABLE here ()'"],
            Environment = new Dictionary<string, string> { ["PGAPPNAME"] = "mine" },
            Readiness = Condition.LogLine("PG"),
        });

        Assert.Equal(["PGAPPNAME=mine"], application.Instance!.Log.Tail(10).Select(line => line.Text));
        Assert.Equal(1, await application.Database.ExecuteScalarAsync<long>("SELECT count(*) FROM pg_tables WHERE tablename = 'here'"));
    }
}
