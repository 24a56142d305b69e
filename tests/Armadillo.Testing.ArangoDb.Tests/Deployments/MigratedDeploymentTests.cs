using System.Text.Json.Nodes;
using Armadillo.Testing.ArangoDb.Isolation;
using Armadillo.Testing.ArangoDb.Tests.Processes;

namespace Armadillo.Testing.ArangoDb.Tests.Deployments;

/// <summary>Migrations on a server that belongs to others.</summary>
public sealed class MigratedDeploymentTests
{
    private static readonly ArangoMigration _books =
        ArangoMigration.FromCode("books", static (database, token) => database.CreateCollectionAsync("books", cancellationToken: token));

    [Fact]
    public async Task Migrations_get_a_database_of_their_own_which_is_dropped_at_the_end()
    {
        await using var lab = new Lab();
        await using var theirs = await lab.Starter.StartAsync(Lab.SingleServer);

        await using (var ours = await lab.Starter.StartAsync(CreateSpec(theirs)))
        {
            var fresh = await TestDatabaseFactory.CreateAsync(ours, CancellationToken.None);
            Assert.Empty(await fresh.QueryAsync("FOR b IN books RETURN b"));
            await TestDatabaseFactory.DeleteAsync(ours, fresh);
            Assert.Empty(await ours.Server.Database.QueryAsync("FOR b IN books RETURN b"));
            Assert.Equal(["_system", ours.Server.Database.Name], await ListDatabasesAsync(theirs));
        }

        Assert.Equal(["_system"], await ListDatabasesAsync(theirs));
        Assert.Equal(404, (await theirs.Server.SendAsync(HttpMethod.Get, "/_api/collection/books")).Status);
    }

    [Fact]
    public async Task A_database_that_exists_is_neither_migrated_nor_dropped()
    {
        await using var lab = new Lab();
        await using var theirs = await lab.Starter.StartAsync(Lab.SingleServer);
        await theirs.Server.SendAsync(HttpMethod.Post, "/_api/database", new JsonObject { ["name"] = "shop" });

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => lab.Starter.StartAsync(CreateSpec(theirs) with { Database = "shop" }));

        Assert.Contains("The database 'shop' exists", failure.Message, StringComparison.Ordinal);
        Assert.Equal(["_system", "shop"], await ListDatabasesAsync(theirs));
        Assert.Equal(404, (await theirs.Server.SendAsync(HttpMethod.Get, "/_db/shop/_api/collection/books")).Status);
    }

    private static SingleServerSpec CreateSpec(ArangoSingleServer deployment) => new()
    {
        Arangod = Arangod.FromAddress(deployment.Server.GetAddressWithLogin()),
        Migrations = [_books],
    };

    private static async Task<IEnumerable<string>> ListDatabasesAsync(ArangoSingleServer single) =>
        (await single.Server.GetAsync("/_api/database"))["result"]!.AsArray().Select(name => $"{name}").Order(StringComparer.Ordinal);
}
