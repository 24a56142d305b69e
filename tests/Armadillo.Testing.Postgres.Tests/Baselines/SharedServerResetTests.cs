using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>Equal fixtures share a server, and code that has no turn on it creates databases there.</summary>
public sealed class SharedServerResetTests : IClassFixture<SharedSeries<SharedServerResetTests.SharedNotes>>
{
    private const string Count = "SELECT count(*) FROM notes";
    private const string Insert = "INSERT INTO notes VALUES ('text')";

    private readonly SharedSeries<SharedNotes> _series;

    /// <summary>Each test here stands for the code between the tests of its series.</summary>
    public SharedServerResetTests(SharedSeries<SharedNotes> series)
    {
        ResourceOwner.ForSetUp().Enter();
        _series = series;
    }

    [Fact]
    public async Task The_database_of_a_class_joins_the_baseline_with_its_own_first_test_and_not_with_that_of_another_class()
    {
        var tests = _series.Tests;
        await using var second = tests.Create(() => new SharedNotes());
        var (hasBegun, mayEnd) = (new TaskCompletionSource(), new TaskCompletionSource());
        await tests.RunAsync(() => Task.CompletedTask, [second]);

        var running = tests.RunAsync(() =>
        {
            hasBegun.SetResult();
            return mayEnd.Task;
        });
        await hasBegun.Task;
        await using var database = await second.CreateDatabaseAsync();
        mayEnd.SetResult();
        await running;
        Assert.Same(tests.Fixture.Topology, second.Topology);
        await tests.RunAsync(() => database.ExecuteAsync(Insert));

        Assert.Equal(1, await database.ExecuteScalarAsync<long>(Count));
        await tests.RunAsync(() => database.ExecuteAsync(Insert), [second]);
        Assert.Equal(1, await database.ExecuteScalarAsync<long>(Count));
    }

    [Fact]
    public async Task The_database_of_a_class_survives_and_is_reset_when_the_baseline_of_another_class_has_got_it_first()
    {
        await using var tests = await Series.StartAsync(() => new NoteServer());
        var seeding = new ClassSeries<NoteServer>(tests, "Seeding");
        var database = await tests.Fixture.CreateDatabaseAsync();
        await seeding.BeginSetUpAsync(async () =>
        {
            await using var main = NpgsqlDataSource.Create(tests.Fixture.ConnectionString);
            await using var command = main.CreateCommand(Insert);
            await command.ExecuteNonQueryAsync();
        });

        var output = await seeding.RunAsync(() => Task.CompletedTask);
        output += await tests.RunAsync(() => database.ExecuteAsync(Insert));
        output += await tests.RunAsync(async () => Assert.Equal(0, await database.ExecuteScalarAsync<long>(Count)));

        Assert.DoesNotContain("slow reset", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_databases_of_classes_that_have_ended_leave_the_baseline()
    {
        var tests = _series.Tests;
        await tests.RunAsync(static () => { });
        for (var testClass = 0; testClass < 3; testClass++)
        {
            await using var database = await tests.Fixture.CreateDatabaseAsync();
            await tests.RunAsync(async () =>
            {
                await using var superuser = NpgsqlDataSource.Create(tests.Fixture.Server.SuperuserConnectionString);
                await using var command = superuser.CreateCommand("SELECT count(*) FROM pg_database WHERE datname ~ '^test_'");
                Assert.Equal(2L, await command.ExecuteScalarAsync());
            });
        }
    }

    public sealed class SharedNotes() : PostgresFixture(SqlMigration.FromSql("CREATE TABLE notes (text text)"))
    {
        protected override void ConfigureServices(IServiceCollection services) =>
            services.Configure<TestOptions>(options => (options.Sharing, options.PoolSize) = (TopologySharing.EqualSpecs, 1));
    }
}
