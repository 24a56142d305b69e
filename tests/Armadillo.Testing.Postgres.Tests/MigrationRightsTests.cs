using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

[Slow]
public sealed class MigrationRightsTests : ServerTestBase
{
    [Fact]
    public async Task Each_copy_has_the_privileges_and_the_comment_of_the_migrated_database()
    {
        const string Query = """
            SELECT concat_ws(' ', has_database_privilege('Reader', oid, 'CREATE WITH GRANT OPTION'),
                has_database_privilege('Reader', oid, 'TEMP'), shobj_description(oid, 'pg_database'))
            FROM pg_database WHERE datname = current_database()
            """;
        await using var server = await StartAsync(Migration.FromSql("""
            CREATE ROLE "Reader";
            GRANT CREATE ON DATABASE :DBNAME TO "Reader" WITH GRANT OPTION;
            REVOKE TEMP ON DATABASE :DBNAME FROM PUBLIC;
            COMMENT ON DATABASE :DBNAME IS 'it''s 100% ours';
            """));
        await using var database = await server.CreateDatabaseAsync();

        Assert.Equal("t f it's 100% ours", await database.ExecuteScalarAsync<string>(Query));
        Assert.Equal("t f it's 100% ours", await server.Queue.MainDatabase.ExecuteScalarAsync<string>(Query));
    }

    [Fact]
    public async Task Migrations_may_create_roles_and_untrusted_extensions()
    {
        await using var server = await StartAsync(Migration.FromSql("""
            CREATE ROLE reader LOGIN PASSWORD 'secret';
            CREATE EXTENSION dblink;
            CREATE TABLE books (title text);
            GRANT SELECT ON books TO reader;
            """));
        await using var database = await server.CreateDatabaseAsync();

        await database.ExecuteAsync("SET ROLE reader; SELECT * FROM books; RESET ROLE");
        var refused = await Assert.ThrowsAsync<PostgresException>(() => database.ExecuteAsync("CREATE EXTENSION file_fdw"));

        Assert.Equal("42501", refused.SqlState);
        Assert.Equal("tester", await database.ExecuteScalarAsync<string>("SELECT tableowner::text FROM pg_tables WHERE tablename = 'books'"));
    }

    [Fact]
    public async Task The_data_source_can_be_configured()
    {
        await using var server = await StartAsync(new PostgresSpec
        {
            Migrations = [Migration.FromSql("CREATE TYPE mood AS ENUM ('happy', 'sad')")],
            ConfigureDataSource = builder => builder.MapEnum<Mood>("mood"),
        });
        await using var database = await server.CreateDatabaseAsync();

        Assert.Equal(Mood.Sad, await database.ExecuteScalarAsync<Mood>("SELECT 'sad'::mood"));
        Assert.Equal(Mood.Happy, await (await server.Instances.CreateAsync("blog")).ExecuteScalarAsync<Mood>("SELECT 'happy'::mood"));
    }

    private enum Mood
    {
        Happy,
        Sad,
    }
}
