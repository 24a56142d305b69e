using Npgsql;

namespace Armadillo.Testing.Postgres.Tests;

[ExclusiveAccess]
public sealed class PostgresInstanceTests(PooledShop shop) : IClassFixture<PooledShop>
{
    private PostgresInstances Instances => shop.Server.Instances;

    [Fact]
    public async Task Names_may_have_capital_letters()
    {
        var blog = await Instances.CreateAsync("Blog");
        await blog.ExecuteAsync("INSERT INTO orders (product, quantity) VALUES (1, 1)");
        await using var snapshot = await blog.TakeSnapshotAsync();
        await blog.ExecuteAsync("DELETE FROM orders");
        await blog.RestoreAsync(snapshot);

        Assert.Equal(("Blog_db", "Blog_user", 1), (blog.Name, blog.User, await blog.ExecuteScalarAsync<long>("SELECT count(*) FROM orders")));
    }

    [Fact]
    public async Task An_instance_has_the_migrated_data_and_only_its_user_can_connect()
    {
        var blog = await Instances.CreateAsync("blog");
        var wiki = await Instances.CreateAsync("wiki");

        Assert.Equal(("blog_db", "blog_user"), (blog.Name, blog.User));
        Assert.Equal(2, await blog.ExecuteScalarAsync<long>("SELECT count(*) FROM products"));
        await blog.ExecuteAsync("ALTER TABLE products ADD COLUMN color text; CREATE TABLE posts (id integer)");
        var stranger = new NpgsqlConnectionStringBuilder(blog.ConnectionString) { Username = wiki.User, Password = wiki.Password }.ConnectionString;
        await using var connection = new NpgsqlConnection(stranger);
        var refused = await Assert.ThrowsAsync<PostgresException>(() => connection.OpenAsync());
        Assert.Equal(PostgresErrorCodes.InsufficientPrivilege, refused.SqlState);
        Assert.Equal(["blog", "wiki"], (await Instances.ListAsync()).Select(status => status.Instance.InstanceName));
        Assert.All(await Instances.ListAsync(), status => Assert.True(status.Size > 1_000_000));
    }

    [Fact]
    public void Instances_of_other_tests_are_gone() => Assert.Empty(Instances.All);

    [Theory]
    [InlineData("")]
    [InlineData("my shop")]
    [InlineData("a'b\"c")]
    [InlineData("../x")]
    public async Task An_invalid_name_is_rejected(string name)
    {
        var refused = await Assert.ThrowsAsync<ArgumentException>(() => Instances.CreateAsync(name));

        Assert.Contains("it must have 1 to 50 letters, digits, hyphens and underscores", refused.Message, StringComparison.Ordinal);
        Assert.True((await Assert.ThrowsAsync<ArgumentException>(() => Instances.CreateAsync(new string('x', 300)))).Message.Length < 250);
    }

    [Fact]
    public async Task A_name_that_is_taken_is_refused()
    {
        await Instances.CreateAsync("blog");

        await Assert.ThrowsAsync<ArgumentException>(() => Instances.CreateAsync("blog"));

        Assert.Single(Instances.All);
    }

    [Fact]
    public async Task An_application_keeps_running_while_its_database_is_restored()
    {
        var blog = await Instances.CreateAsync("blog");
        await blog.ExecuteAsync("CREATE TABLE posts (id integer)");
        await using var pooled = NpgsqlDataSource.Create(blog.PooledConnectionString);
        using var end = new CancellationTokenSource();
        var requests = 0;
        var running = Task.WhenAll(Enumerable.Range(0, 4).Select(async _ =>
        {
            while (!end.IsCancellationRequested)
            {
                await using var command = pooled.CreateCommand("INSERT INTO posts VALUES (1)");
                await command.ExecuteNonQueryAsync();
                Interlocked.Increment(ref requests);
            }
        }));

        for (var round = 0; round < 3; round++)
        {
            await using var snapshot = await blog.TakeSnapshotAsync();
            var before = requests;
            while (requests < before + 20)
            {
                await Task.Delay(5);
                Assert.False(running.IsFaulted, running.Exception?.ToString());
            }

            await blog.RestoreAsync(snapshot);
        }

        await end.CancelAsync();
        await running;
        Assert.InRange(await blog.ExecuteScalarAsync<long>("SELECT count(*) FROM posts"), 0, requests - 60);
    }

    [Fact]
    public async Task A_backup_restores_everything_and_a_corrupt_one_changes_nothing()
    {
        var file = Path.GetTempFileName();
        var blog = await Instances.CreateAsync("blog");
        await blog.ExecuteAsync("CREATE TABLE posts (id integer); INSERT INTO posts VALUES (42)");
        await blog.BackUpAsync(file);
        await blog.ExecuteAsync("DROP TABLE posts");

        await blog.RestoreAsync(file);
        Assert.Equal(42, await blog.ExecuteScalarAsync<int>("SELECT id FROM posts"));

        await File.WriteAllTextAsync(file, "nothing useful");
        Assert.Contains("pg_restore failed for 'blog'", (await Assert.ThrowsAsync<IOException>(() => blog.RestoreAsync(file))).Message, StringComparison.Ordinal);
        Assert.Equal(42, await blog.ExecuteScalarAsync<int>("SELECT id FROM posts"));
        File.Delete(file);
    }
}
