using Armadillo.Testing.Adapters;
using Armadillo.Testing.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.Postgres.Tests;

public sealed class SharingTests
{
    [Fact]
    public async Task Only_fixtures_with_the_same_baseline_share_a_server()
    {
        await using var run = new AssemblyRun(static _ => { });
        using var entered = run.Enter();
        await using var plain = new Plain();
        await using var alsoPlain = new AlsoPlain();
        await using var seeded = new Seeded("a");
        await using var seededAlike = new Seeded("a");
        await using var seededDifferently = new Seeded("b");
        foreach (var fixture in new ITopologyFixture[] { plain, alsoPlain, seeded, seededAlike, seededDifferently })
        {
            await fixture.StartAsync();
        }

        Assert.Same(plain.Topology, alsoPlain.Topology);
        Assert.NotSame(plain.Topology, seeded.Topology);
        Assert.Same(seeded.Topology, seededAlike.Topology);
        Assert.NotSame(seeded.Topology, seededDifferently.Topology);
    }

    [Fact]
    public void A_default_value_that_code_has_set_wins_over_a_setting()
    {
        var settings = new Dictionary<string, string?> { ["Postgres:Locale"] = "POSIX", ["Postgres:Image"] = "postgres:17" };
        using var services = new ServiceCollection().AddArmadillo().AddPostgres()
            .AddArmadilloConfiguration(new ConfigurationBuilder().AddInMemoryCollection(settings).Build(), "test").BuildServiceProvider();

        var system = SystemSettings.Apply(services, new(new PostgresSpec(), new PostgresSpec { Locale = "C.UTF-8", Image = null }));

        Assert.Equal(
            [("POSIX", "postgres:17"), ("C.UTF-8", null)], system.Servers.Cast<PostgresSpec>().Select(spec => (spec.Locale, spec.Image)));
    }

    private sealed class Plain() : PostgresFixture(SqlMigration.FromFile("schema.sql"));

    private sealed class AlsoPlain() : PostgresFixture([.. new List<SqlMigration> { SqlMigration.FromFile("schema.sql") }]);

    private sealed class Seeded(string name) : PostgresFixture(SqlMigration.FromFile("schema.sql"))
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            Server.Instances.CreateAsync(name, cancellationToken: cancellationToken);
    }
}
