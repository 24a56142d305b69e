using Armadillo.Testing.Tests.Baselines;

namespace Armadillo.Testing.MariaDb.Tests;

internal static class FullTextScores
{
    /// <summary>The row that the migration deletes must not count for the first test either.</summary>
    private const string Schema = """
        CREATE TABLE posts (id int PRIMARY KEY AUTO_INCREMENT, title varchar(50), body text, FULLTEXT (title), FULLTEXT (body));
        CREATE TABLE likes (post int, FOREIGN KEY (post) REFERENCES posts (id));
        INSERT INTO posts (body) VALUES ('red apple'), ('green pear'), ('blue plum'), ('ripe apple'), ('lemon'), ('old lemon');
        DELETE FROM posts WHERE id = 6;
        INSERT INTO likes VALUES (1);
        """;

    private const string Insert = "INSERT INTO posts (body) SELECT 'lemon' FROM posts a, posts b, posts c, posts d";

    /// <summary>A search for a single word would ignore deleted rows.</summary>
    private const string Search = "SELECT max(MATCH (body) AGAINST ('apple lemon')) FROM posts";

    public static async Task AssertStayAsync(MariaDbSpec spec)
    {
        await using var tests = await Series.StartAsync(() => new Posts(spec));
        var address = tests.Fixture.GetServer<MariaDbServer>().ConnectionString;
        var score = "";
        await tests.RunAsync(async () => score = await MariaDbQuery.RunAsync(address, Search));

        string[] changes = [Insert, $"{Insert}; ANALYZE TABLE posts; DELETE FROM posts WHERE id > 5", $"BEGIN; {Insert}; ROLLBACK"];
        List<string> outputs = [];
        foreach (var change in changes)
        {
            outputs.Add(await tests.RunAsync(() => MariaDbQuery.RunAsync(address, change)));

            Assert.Equal((change, score), (change, await MariaDbQuery.RunAsync(address, Search)));
        }

        // On a stalled machine, a rebuild may lose its lock to a thread of the server, and then the slow path follows.
        Assert.Contains(outputs, output => !output.Contains("slow reset", StringComparison.Ordinal));
    }

    private sealed class Posts(MariaDbSpec spec)
        : SystemFixture(spec with { Migrations = [SqlMigration.FromSql(Schema)], LoadTimeZones = false });
}
