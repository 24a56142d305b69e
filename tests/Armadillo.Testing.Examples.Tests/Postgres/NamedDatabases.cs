using Armadillo.Testing.Postgres;

namespace Examples.Postgres.NamedDatabases;

public sealed class Shop() : PostgresFixture(SqlMigration.FromFile("schema.sql"));

public sealed class BlogTests(PostgresServer server) : IClassFixture<Shop>, IDisposable
{
    public void Dispose() => File.Delete("blog.dump");

    [Fact]
    public async Task A_database_keeps_its_rows_through_a_snapshot_and_a_backup()
    {
        var blog = await server.Instances.CreateAsync("blog");
        await blog.ExecuteAsync("CREATE TABLE posts AS SELECT 'Hello' AS title");

        #region docs/servers/postgres.md
        await using var snapshot = await blog.TakeSnapshotAsync();
        await blog.RestoreAsync(snapshot);                        // applications that connect through PgBouncer only notice a delay
        await blog.BackUpAsync("blog.dump");                      // pg_dump
        await blog.RestoreAsync("blog.dump");
        #endregion

        Assert.Equal("Hello", await blog.ExecuteScalarAsync<string>("SELECT title FROM posts"));
        await blog.ExecuteAsync("DELETE FROM posts");
        await blog.RestoreAsync("blog.dump");
        Assert.Equal("Hello", await blog.ExecuteScalarAsync<string>("SELECT title FROM posts"));
    }
}
