using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Armadillo.Testing.WebProgram;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Npgsql;

namespace Armadillo.Testing.Postgres.Tests.Level1;

/// <summary>The inference ties a test to a fixture in a static field, or in a field of its factory.</summary>
public sealed class UndeclaredFixtureTests
{
    private const string Count = "SELECT count(*) FROM notes";
    private const string Insert = "INSERT INTO notes VALUES ('text')";

    /// <summary>Each test here stands for the code between the tests of its series.</summary>
    public UndeclaredFixtureTests() => ResourceOwner.ForSetUp().Enter();

    [Fact]
    public async Task The_database_of_a_test_that_takes_its_fixture_from_a_static_field_is_not_reset_by_other_tests()
    {
        await using var tests = new TestSeries<NoteServer>(() => new NoteServer(), Level1Run.Create());
        await using var inStaticField = tests.Create(() => new NoteServer());

        await tests.RunAsync(
            async () =>
            {
                await using var database = await inStaticField.CreateDatabaseAsync();
                await tests.RunAsync(() => database.ExecuteAsync(Insert));
                Assert.Equal(1, await database.ExecuteScalarAsync<long>(Count));
            },
            []);
    }

    [Fact]
    public async Task A_test_that_takes_the_server_from_a_static_field_has_it_to_itself_and_is_undone()
    {
        await using var tests = new TestSeries<NoteServer>(() => new NoteServer(), Level1Run.Create());

        for (var test = 0; test < 2; test++)
        {
            await tests.RunAsync(() => tests.Fixture.Server.Instances.CreateAsync("blog"), []);
        }
    }

    [Fact]
    public async Task The_tests_of_a_factory_that_holds_the_fixture_run_in_parallel()
    {
        await using var tests = new TestSeries<PostgresFixture>(() => new() { TestsShareData = true }, Level1Run.Create());
        await using var host = new Host(tests.Fixture);
        await tests.Fixture.StartAsync();

        var scopes = new[] { await BeginAsync(), await BeginAsync() };
        await using var source = NpgsqlDataSource.Create(await host.CreateClient().GetStringAsync("/setting/Database"));
        await using var create = source.CreateCommand("CREATE TABLE notes AS SELECT 1");
        await create.ExecuteNonQueryAsync();

        Assert.All(scopes, scope => Assert.True(scope.UsesServers));
        Assert.All(await Task.WhenAll(scopes.Select(scope => scope.EndAsync(TestOutcome.Passed, null))), Assert.Empty);
        await using var read = source.CreateCommand(Count);
        Assert.Equal(1L, await read.ExecuteScalarAsync());

        Task<TestScope> BeginAsync() =>
            tests.Run.BeginAsync(new SomeTest("parallel"), typeof(object), [host], []).WaitAsync(TimeSpan.FromMinutes(2));
    }

    private sealed class Host(PostgresFixture postgres) : WebApplicationFactory<Settings>
    {
        protected override void ConfigureWebHost(IWebHostBuilder builder) => builder.UseSetting("Database", postgres.ConnectionString);
    }
}
