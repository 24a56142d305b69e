using Armadillo.Testing;
using Armadillo.Testing.Postgres;

namespace Examples.Postgres.SqlFiles;

#region docs/servers/postgres.md
public sealed class Shop() : PostgresFixture([
    .. SqlMigration.FromDirectory("migrations"),
    SqlMigration.FromFile("dump.sql"),    // may be the output of pg_dump --no-owner --no-privileges --no-comments
    SqlMigration.FromSql("INSERT INTO countries VALUES ('DE')")]);
#endregion

public sealed class MigrationTests(TestDatabase database) : IClassFixture<Shop>
{
    [Fact]
    public async Task The_directory_the_dump_and_the_statement_have_run()
    {
        Assert.Equal(0, await database.ExecuteScalarAsync<long>("SELECT count(*) FROM orders"));
        Assert.Equal("DE,FR", await database.ExecuteScalarAsync<string>("SELECT string_agg(code, ',' ORDER BY code) FROM countries"));
    }
}
