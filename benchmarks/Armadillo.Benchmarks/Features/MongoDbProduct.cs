using Armadillo.Testing.Adapters;
using Armadillo.Testing.MongoDb;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Benchmarks.Features;

internal sealed class MongoDbProduct() : Product("mongodb")
{
    public override string Cleanup => "deleteMany on each";

    public override Type Resource => typeof(TestMongoDb);

    public override bool ResourceHasSchema => false;

    public override ContainerRecipe Container { get; } = new(
        "mongo:8.3",
        27017,
        "mkdir /tmp/data; exec mongod --dbpath /tmp/data --bind_ip_all",
        port => $"mongodb://127.0.0.1:{port}/app?directConnection=true&serverSelectionTimeoutMS=200");

    public override bool Supports(ServerSource source) => source is not ServerSource.Existing;

    public override ITopologyFixture CreateFixture(int tables, string? image, string? existingServer) =>
        new Fixture(address => CreateSchemaAsync(address, tables)) { InitialSpec = new() { Image = image } };

    public override string GetConnectionString(object owner) =>
        owner is TestMongoDb database ? database.ConnectionString : ((MongoDbFixture)owner).ConnectionString;

    public override async Task<Client> ConnectAsync(string connectionString, int tables)
    {
        var client = new Connection(new MongoClient(connectionString), new MongoUrl(connectionString).DatabaseName, tables);
        await client.CountAsync();
        return client;
    }

    private sealed class Fixture(Func<string, Task> seedAsync) : MongoDbFixture
    {
        protected override Task OnStartedAsync(CancellationToken cancellationToken) => seedAsync(ConnectionString);
    }

    private sealed class Connection(MongoClient client, string database, int tables) : Client(tables)
    {
        public override async Task CreateSchemaAsync()
        {
            foreach (var number in Tables)
            {
                await CreateIndexAsync($"t{number}", "code");
            }
        }

        public override Task WriteAsync(int rows) =>
            Get("t0").InsertManyAsync(Enumerable.Range(0, rows).Select(row => new BsonDocument("name", $"row {row}")));

        public override Task<long> CountAsync() => Get("t0").CountDocumentsAsync(new BsonDocument());

        public override Task ChangeSchemaAsync() => Task.WhenAll(CreateIndexAsync("added", "code"), CreateIndexAsync("t1", "name"));

        public override Task CleanAsync() => Task.WhenAll(Tables.Select(number => Get($"t{number}").DeleteManyAsync(new BsonDocument())));

        public override ValueTask DisposeAsync()
        {
            client.Dispose();
            return default;
        }

        private IMongoCollection<BsonDocument> Get(string name) => client.GetDatabase(database).GetCollection<BsonDocument>(name);

        private Task<string> CreateIndexAsync(string collection, string field) =>
            Get(collection).Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>(new BsonDocument(field, 1)));
    }
}
