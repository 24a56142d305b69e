using Armadillo.Testing.Tests.Baselines;
using Npgsql;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;
using static Armadillo.Testing.Postgres.Tests.Roles.ApplicationUserTests;

namespace Armadillo.Testing.Postgres.Tests.Roles;

[Slow]
public sealed class RoleInheritanceTests(ForeignServer foreign) : ServerTestBase, IClassFixture<ForeignServer>
{
    private static readonly PostgresSpec _spec = new()
    {
        ApplicationUser = "tester",
        Migrations =
        [
            SqlMigration.FromSql(Notes + """
                CREATE ROLE migrator; CREATE TABLE ledger (); ALTER TABLE ledger OWNER TO migrator;
                CREATE ROLE readers; GRANT SELECT ON ledger TO readers; GRANT readers TO CURRENT_USER;
                CREATE TABLE owned (); ALTER TABLE owned ENABLE ROW LEVEL SECURITY; CREATE POLICY nothing ON owned USING (false);
                """),
        ],
    };

    [Fact]
    public async Task With_the_setting_the_user_inherits_and_the_cache_keeps_both_apart()
    {
        var spec = await CreateCachedSpecAsync([.. _spec.Migrations]) with { ApplicationUser = "tester" };
        await using (var server = await StartAsync(spec with { InheritRoles = true }))
        {
            Assert.Equal(3L, await QueryAsync(server.ConnectionString, $"DELETE FROM ledger; {Count}"));
        }

        await AssertInheritsNothingAsync(spec);
    }

    [Theory]
    [InlineData("NO FORCE ROW LEVEL SECURITY", false)]
    [InlineData("NO FORCE ROW LEVEL SECURITY; CREATE POLICY own ON t USING (false)", false)]
    [InlineData("FORCE ROW LEVEL SECURITY; CREATE POLICY own ON t TO support USING (true)", false)]
    [InlineData("FORCE ROW LEVEL SECURITY; CREATE POLICY own ON t TO support USING (true)", true)]
    [InlineData("FORCE ROW LEVEL SECURITY; CREATE POLICY a ON t USING (true); CREATE POLICY b ON t AS RESTRICTIVE TO support", false)]
    public async Task Policies_that_depend_on_the_role_fail_the_start_until_it_is_named(string policies, bool inherits)
    {
        var sql = $"CREATE ROLE support; CREATE TABLE t (); ALTER TABLE t ENABLE ROW LEVEL SECURITY, {policies}";
        var spec = new PostgresSpec { Migrations = [SqlMigration.FromSql(sql)], InheritRoles = inherits };

        var failure = await Assert.ThrowsAsync<TopologyStartException>(() => StartAsync(spec));

        Assert.Matches("policies of tables such as t .*ApplicationUser = \"tester\"", failure.Message);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task So_do_policies_that_are_created_after_the_migrations(bool sharesData)
    {
        await using var tests = new TestSeries<PostgresFixture>(() => new SelfMigrating(sharesData));

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => tests.RunAsync(() => tests.Fixture.StartAsync()));

        Assert.Contains("ApplicationUser = \"tester\"", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("newest-postgres")]
    [MatrixOnly(nameof(With_the_setting_the_user_inherits_and_the_cache_keeps_both_apart))]
    public Task The_newest_server_can_do_without_inheritance() =>
        AssertInheritsNothingAsync(_spec with { Executable = Prerequisites.NewestPostgresServer });

    [Fact]
    public async Task An_existing_server_can_do_without_inheritance_and_keeps_no_role()
    {
        const string Roles = "SELECT string_agg(rolname, ' ' ORDER BY rolname) FROM pg_roles";
        var before = await QueryAsync(foreign.ConnectionString, Roles);

        await AssertInheritsNothingAsync(_spec with { ExistingServer = foreign.ConnectionString });

        Assert.Equal(before, await QueryAsync(foreign.ConnectionString, Roles));
    }

    private async Task AssertInheritsNothingAsync(PostgresSpec spec)
    {
        await using var server = await StartAsync(spec);
        await using var database = await server.CreateDatabaseAsync();

        await database.ExecuteAsync("CREATE TABLE more (); TABLE ledger");
        Assert.Equal(1, await database.ExecuteScalarAsync<long>(Count));
        Assert.Equal(3, await database.ExecuteScalarAsync<long>($"SET ROLE support; {Count}"));
        foreach (var (sql, role) in new[] { ("DELETE FROM ledger", "migrator"), ("INSERT INTO notes VALUES ('b')", "support") })
        {
            var denial = await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync(sql));
            Assert.Matches($@"of {role}\. .*Postgres:InheritRoles", server.OwnerHint.ExplainFailure(denial.Message));
        }
    }

    private sealed class SelfMigrating(bool sharesData) : PostgresFixture
    {
        public override bool TestsShareData => sharesData;

        protected override Task OnStartedAsync(CancellationToken cancellationToken) =>
            QueryAsync(ConnectionString, "CREATE TABLE t (); ALTER TABLE t ENABLE ROW LEVEL SECURITY");
    }
}
