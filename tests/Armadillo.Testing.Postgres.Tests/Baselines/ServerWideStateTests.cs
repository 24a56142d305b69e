using System.Runtime.Versioning;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;

namespace Armadillo.Testing.Postgres.Tests.Baselines;

/// <summary>What a test can leave outside of its database, and outside of the data directory.</summary>
[Slow]
[SupportedOSPlatform("linux")]
public sealed class ServerWideStateTests : ServerTestBase
{
    public ServerWideStateTests() => ResourceOwner.ForSetUp().Enter();

    [Fact]
    public async Task The_tablespace_of_a_test_is_removed_and_one_of_the_baseline_needs_a_fresh_topology()
    {
        await using var tests = await Series.StartAsync(() => new NoteServer());
        var location = Path.Combine(Root, "disk");
        Directory.CreateDirectory(location).UnixFileMode |= UnixFileMode.OtherWrite | UnixFileMode.OtherExecute;
        await tests.RunAsync(() => RunAsync($"COPY (SELECT WHERE false) TO PROGRAM 'mkdir {location}/archive'"));

        await tests.RunAsync(CreateTablespaceAsync);

        await tests.RunAsync(async () =>
        {
            await CreateTablespaceAsync();
            await tests.Fixture.CaptureBaselineAsync();
            await RunAsync("CREATE TABLE parcels () TABLESPACE archive");
            var refusal = await Assert.ThrowsAsync<TopologyUnusableException>(() => tests.Fixture.ResetAsync());
            Assert.Contains("allow_in_place_tablespaces", refusal.Message, StringComparison.Ordinal);
        });

        Task CreateTablespaceAsync() => RunAsync($"CREATE TABLESPACE archive LOCATION '{location}/archive'");

        Task RunAsync(string sql) => QueryAsync(tests.Fixture.Server.SuperuserConnectionString, sql);
    }

    [Fact]
    public async Task A_test_with_a_database_of_its_own_fails_if_it_changes_a_setting_of_its_role_and_its_neighbour_passes()
    {
        await using var tests = await Series.StartAsync(() => new NoteServer());
        var hasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var hasChanged = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var neighbour = tests.TryRunAsync<TestDatabase>(_ =>
        {
            hasBegun.SetResult();
            return hasChanged.Task;
        });
        await hasBegun.Task;

        var problems = await tests.TryRunAsync<TestDatabase>(async database =>
        {
            await database.ExecuteAsync("ALTER ROLE tester SET work_mem = 77");
            hasChanged.SetResult();
            await neighbour;
        });

        Assert.Empty(await neighbour);
        Assert.Matches(@"tester: work_mem.*\[ExclusiveAccess\]", Assert.Single(problems).Message);
        Assert.Empty(await tests.TryRunAsync<TestDatabase>(
            async database => Assert.Equal("4MB", await database.ExecuteScalarAsync<string>("SHOW work_mem"))));
    }
}
