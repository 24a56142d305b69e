using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Examples.Postgres.Roles;

#region docs/servers/postgres.md
public sealed class Notebook() : PostgresFixture(SqlMigration.FromSql("""
    CREATE ROLE notes_app;
    CREATE TABLE notes (tenant text);
    GRANT SELECT, INSERT ON notes TO notes_app;
    ALTER TABLE notes ENABLE ROW LEVEL SECURITY;
    CREATE POLICY own ON notes USING (tenant = current_setting('app.tenant', true));
    """))
{
    protected override PostgresSpec Configure(PostgresSpec spec) => spec with { ApplicationUser = "notes_app" };
}

public sealed class NoteTests(TestDatabase database) : IClassFixture<Notebook>
{
    [Fact]
    public async Task A_tenant_sees_only_its_own_notes()
    {
        await database.Owner.ExecuteAsync("INSERT INTO notes VALUES ('north'), ('south')");

        Assert.Equal(1, await database.ExecuteScalarAsync<long>("SET app.tenant = 'north'; SELECT count(*) FROM notes"));
    }
}
#endregion
