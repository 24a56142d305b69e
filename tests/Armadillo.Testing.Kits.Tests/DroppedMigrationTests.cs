using Armadillo.Testing.Adapters;
using Armadillo.Testing.ArangoDb;
using Armadillo.Testing.MariaDb;
using Armadillo.Testing.Postgres;
using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.Kits.Tests;

public sealed class DroppedMigrationTests
{
    private readonly List<string> _ran = [];

    [Theory]
    [Needs("postgres")]
    [InlineData(true, "constructor spec configure")]
    [InlineData(false, "")]
    public Task PostgreSQL_runs_each_migration_or_fails(bool appends, string order) =>
        CheckAsync(() => new OnPostgres(_ran, appends) { InitialSpec = new() { Migrations = [Sql("spec", _ran)] } }, order);

    [Theory]
    [Needs("mariadbd")]
    [InlineData(true, "spec constructor configure")]
    [InlineData(false, "")]
    public Task MariaDB_runs_each_migration_or_fails(bool appends, string order) =>
        CheckAsync(() => new OnMariaDb(_ran, appends) { InitialSpec = new() { Migrations = [Sql("spec", _ran)] } }, order);

    [Theory]
    [InlineData(true, "constructor spec configure")]
    [InlineData(false, "")]
    public Task ArangoDB_runs_each_migration_or_fails(bool appends, string order) =>
        CheckAsync(() => new OnArango(_ran, appends) { InitialSpec = new() { Migrations = [Aql("spec", _ran)] } }, order);

    [Fact]
    public void A_migration_that_is_created_again_is_not_missing()
    {
        ArangoMigration[] earlier = [ArangoMigration.FromDirectory("data"), ArangoMigration.FromAql("RETURN 1")];
        ArangoMigration[] later = [ArangoMigration.FromAql("RETURN 2"), ArangoMigration.FromDirectory("data")];

        Assert.Equal(["AQL"], SpecEquality.FindMissing(earlier, later, migration => migration.Name));
    }

    private async Task CheckAsync(Func<ITopologyFixture> create, string order)
    {
        await using var series = new TestSeries<ITopologyFixture>(create);

        using var entered = series.Run.Enter();
        var failure = await Record.ExceptionAsync(() => series.Fixture.StartAsync());

        Assert.Equal(order, string.Join(' ', _ran));
        Assert.Matches(order.Length == 0 ? "would not run(?=.*'constructor').*'spec'" : "^$", $"{failure}");
    }

    private static SqlMigration Sql(string name, List<string> ran) =>
        SqlMigration.FromCode(name, (_, token) => Task.Run(() => ran.Add(name), token));

    private static ArangoMigration Aql(string name, List<string> ran) =>
        ArangoMigration.FromCode(name, (_, token) => Task.Run(() => ran.Add(name), token));

    private sealed class OnPostgres(List<string> ran, bool appends) : PostgresFixture(Sql("constructor", ran))
    {
        protected override PostgresSpec Configure(PostgresSpec spec) =>
            spec with { Migrations = [.. appends ? spec.Migrations : [], Sql("configure", ran)], CacheMigrations = false };
    }

    private sealed class OnMariaDb(List<string> ran, bool appends) : MariaDbFixture(Sql("constructor", ran))
    {
        protected override MariaDbSpec Configure(MariaDbSpec spec) =>
            spec with { Migrations = [.. appends ? spec.Migrations : [], Sql("configure", ran)], LoadTimeZones = false };
    }

    private sealed class OnArango(List<string> ran, bool appends) : SingleServerFixture(Aql("constructor", ran))
    {
        protected override SingleServerSpec Configure(SingleServerSpec spec) =>
            spec with { Migrations = [.. appends ? spec.Migrations : [], Aql("configure", ran)], Arangod = Arangod.Emulator() };
    }
}
