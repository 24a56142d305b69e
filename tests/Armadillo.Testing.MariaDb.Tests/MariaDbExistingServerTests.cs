using Armadillo.Testing.Kits;
using Armadillo.Testing.Tests.Baselines;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.MariaDb.Tests;

/// <summary>A server of others. It has no reset, because its tests leave no trace.</summary>
public sealed class ForeignServer : IAsyncLifetime
{
    private KitTopology? _topology;

    public MariaDbServer Server => _topology!.Get<MariaDbServer>();

    /// <summary>The time zones would be most of each dump.</summary>
    public async Task InitializeAsync() => _topology = await KitTopology.StartAsync(
        new MariaDbSpec { Migrations = [SqlMigration.FromSql(ExistingServerChecks.ForeignData)], LoadTimeZones = false });

    public Task DisposeAsync() => _topology?.DisposeAsync().AsTask() ?? Task.CompletedTask;
}

[CollectionDefinition(nameof(ForeignServer))]
public sealed class SharedForeignServer : ICollectionFixture<ForeignServer>;

[Collection(nameof(ForeignServer))]
public sealed class MariaDbExistingServerTests(ForeignServer foreign)
{
    private readonly ExistingServerChecks _checks = new(foreign.Server, "mariadb-dump");

    [Fact]
    public Task The_database_is_reset_and_copied_and_nothing_else_changes() => _checks.AssertResetsAndCopiesAsync(_checks.Spec with
    {
        Database = "-s`hop_ ;ü",
        User = MariaDbSpecTests.OddUser,
        Password = MariaDbSpecTests.OddPassword,
        Migrations = [.. _checks.Spec.Migrations, SqlMigration.FromSql("CREATE SEQUENCE numbers; DO nextval(numbers)")],
    });

    [Fact]
    public Task A_wait_for_an_idle_system_lasts_while_a_transaction_has_written() => _checks.AssertWaitsForOpenTransactionAsync();

    [Fact]
    public Task The_next_run_removes_only_what_is_abandoned() => _checks.AssertRemovesOnlyAbandonedAsync();

    [Theory]
    [InlineData("theirs", "them", "DROP TABLE notes", "Unknown table")]
    [InlineData("shop", "clerk", "USE theirs; DROP TABLE notes", "Access denied")]
    [InlineData(null, null, "SET GLOBAL max_connections = 99", "Set Superuser")]
    public Task A_failed_start_leaves_nothing(string? database, string? user, string sql, string expected) =>
        _checks.AssertLeavesNoTraceAsync(async () =>
        {
            await using var services = new ServiceCollection().AddArmadillo().BuildServiceProvider();
            var spec = _checks.Spec with { Database = database, User = user, Migrations = [SqlMigration.FromSql(sql)] };

            var error = await Assert.ThrowsAnyAsync<Exception>(() => services.GetRequiredService<ITopologyStarter>().StartAsync(spec));

            Assert.Contains(expected, error.Message, StringComparison.Ordinal);
        });

    [Fact]
    public Task A_changed_password_means_a_fresh_user_of_the_same_name() => _checks.AssertLeavesNoTraceAsync(async () =>
    {
        var spec = _checks.Spec with { Database = "shop", User = "clerk" };
        await using var tests = new TestSeries<ExistingServerChecks.Guest>(() => new(spec));

        var output = await tests.RunAsync(() => MariaDbQuery.RunAsync(tests.Fixture.ConnectionString, "SET PASSWORD = PASSWORD('other')"));

        Assert.Contains("fresh topology", output, StringComparison.Ordinal);
        await tests.RunAsync(() => MariaDbQuery.RunAsync(tests.Fixture.ConnectionString, "CALL nothing()"));
    });
}
