using Armadillo.Testing.MongoDb;
using MongoDB.Driver;

namespace Examples.MongoDb.Roles;

public sealed class RestrictedShop() : MongoDbFixture(MongoMigration.FromDirectory("seed"))
{
    protected override MongoDbSpec Configure(MongoDbSpec spec) => spec with { Database = "shop", ApplicationUser = "shop_app" };
}

public sealed class RoleTests(TestMongoDb database) : IClassFixture<RestrictedShop>
{
    [Fact]
    public async Task The_application_cannot_drop_its_database()
    {
        using var client = new MongoClient(database.ConnectionString);

        await Assert.ThrowsAsync<MongoCommandException>(() => client.DropDatabaseAsync(database.Name));
    }
}
