using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Standby;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Postgres.Tests;

/// <summary>Runs one after the other, as a developer starts them, without a test framework.</summary>
[Slow]
public sealed class KeepWarmTests : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("armadillo-keep-warm-").FullName;

    private string Migration => Path.Combine(_directory, "schema.sql");

    private string IncludedFile => Path.Combine(_directory, "tables.sql");

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(Migration, "\\ir tables.sql");
        await File.WriteAllTextAsync(IncludedFile, "CREATE TABLE fruits (name text)");
    }

    public async Task DisposeAsync()
    {
        foreach (var entry in WarmEntry.List().Where(entry => entry.Name == WarmDatabase.Name))
        {
            entry.End();
            await entry.WaitUntilEndedAsync();
        }

        Directory.Delete(_directory, recursive: true);
    }

    [Fact]
    public async Task The_next_run_has_its_databases_at_once_until_a_migration_changes()
    {
        Assert.False(await RunAsync("INSERT INTO fruits VALUES ('apple')"));
        Assert.True(await RunAsync("INSERT INTO fruits VALUES ('pear')"));

        await File.WriteAllTextAsync(IncludedFile, "CREATE TABLE vegetables (name text)");

        Assert.False(await RunAsync("INSERT INTO vegetables VALUES ('leek')"));
        Assert.True(await RunAsync("INSERT INTO vegetables VALUES ('kale')"));
    }

    /// <returns>Whether the server had waited for this run.</returns>
    private async Task<bool> RunAsync(string sql)
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var fixture = new WarmDatabase(Migration);
        for (var i = 0; i < 3; i++)
        {
            var scope = await run.BeginAsync(new SomeTest("uses a database"), typeof(AsksForDatabase), [fixture], []);
            Assert.Equal(1, await ((TestDatabase)scope.Resolve(typeof(TestDatabase))).ExecuteAsync(sql));
            Assert.Empty(await scope.EndAsync(TestOutcome.Passed, null));
        }

        return fixture.Topology.Plan.IsContinued;
    }

    private sealed class WarmDatabase(string migration) : PostgresFixture
    {
        public const string Name = "warm";

        protected override PostgresSpec Configure(PostgresSpec spec) =>
            spec with { Name = Name, Migrations = [SqlMigration.FromFile(migration)] };

        protected override void ConfigureServices(IServiceCollection services) => services
            .Configure<TestOptions>(options => (options.KeepWarm, options.IsCi) = (TimeSpan.FromMinutes(5), false));
    }
}
