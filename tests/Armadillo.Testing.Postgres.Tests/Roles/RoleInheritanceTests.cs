using Npgsql;
using static Armadillo.Testing.Postgres.Tests.ChosenNamesTests;
using static Armadillo.Testing.Postgres.Tests.Roles.ApplicationUserTests;

namespace Armadillo.Testing.Postgres.Tests.Roles;

[Slow]
public sealed class RoleInheritanceTests(ForeignServer foreign) : ServerTestBase, IClassFixture<ForeignServer>
{
    private static readonly PostgresSpec _spec = new()
    {
        Migrations =
        [
            SqlMigration.FromSql(Notes + """
                CREATE ROLE migrator; CREATE TABLE ledger (); ALTER TABLE ledger OWNER TO migrator;
                CREATE ROLE readers; GRANT SELECT ON ledger TO readers; GRANT readers TO CURRENT_USER;
                CREATE TABLE owned (); ALTER TABLE owned ENABLE ROW LEVEL SECURITY; CREATE POLICY nothing ON owned USING (false);
                CREATE TABLE forgotten (); CREATE POLICY nothing ON forgotten USING (false);
                """),
        ],
    };

    [Fact]
    public async Task With_the_setting_the_user_inherits_with_a_warning_and_the_cache_keeps_both_apart()
    {
        var spec = await CreateCachedSpecAsync([.. _spec.Migrations]);
        await using (var server = await StartAsync(spec with { InheritRoles = true }))
        {
            Assert.Equal(3L, await QueryAsync(server.ConnectionString, $"DELETE FROM ledger; {Count}"));
            Assert.Matches(
                "of forgotten .*ENABLE.*\n.*inherits .* notes.*InheritRoles.*\n.*of owned .*ApplicationUser",
                SpecFixture.ReadWarnings(server.Topology));
        }

        await AssertInheritsNothingAsync(spec);
    }

    [Fact]
    public async Task Tables_whose_deciding_policies_name_other_roles_are_named()
    {
        await using var server = await StartAsync(new PostgresSpec
        {
            Migrations =
            [
                SqlMigration.FromSql(Notes + """
                    CREATE TABLE closed (); ALTER TABLE closed ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                    CREATE POLICY own ON closed TO support USING (true);
                    CREATE TABLE wide (); ALTER TABLE wide ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
                    CREATE POLICY everything ON wide USING (true); CREATE POLICY own ON wide AS RESTRICTIVE TO support USING (false);
                    """),
            ],
        });

        Assert.Matches("policies of closed, wide do not apply .* other roles.*ApplicationUser", SpecFixture.ReadWarnings(server.Topology));
    }

    [Fact]
    [Needs("newest-postgres")]
    [MatrixOnly(nameof(With_the_setting_the_user_inherits_with_a_warning_and_the_cache_keeps_both_apart))]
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
        Assert.DoesNotContain("notes", SpecFixture.ReadWarnings(server.Topology), StringComparison.Ordinal);
        foreach (var (sql, role) in new[] { ("DELETE FROM ledger", "migrator"), ("INSERT INTO notes VALUES ('b')", "support") })
        {
            var denial = await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync(sql));
            Assert.Matches($@"of {role}\. .*Postgres:InheritRoles", server.OwnerHint.ExplainFailure(denial.Message));
        }
    }
}
