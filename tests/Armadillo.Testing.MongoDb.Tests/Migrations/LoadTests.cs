using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Armadillo.Testing.MongoDb.Migrations;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests.Migrations;

/// <summary>Runs migrations within a test, so that they share a server and its reset.</summary>
[Needs("mongod")]
public sealed class LoadTests(MongoDbServer mongo) : IClassFixture<MongoDbFixture>, IDisposable
{
    private readonly SeedFolder _seed = new();
    private readonly MongoClient _client = new(mongo.ConnectionString);

    public void Dispose()
    {
        _client.Dispose();
        _seed.Dispose();
    }

    [Fact]
    [Needs("mongoimport")]
    public async Task JSON_gives_the_bytes_that_mongoimport_gives()
    {
        var path = _seed.Add("values.json", """
            {"_id": {"$oid": "65a000000000000000000001"}, "i": 1, "l": 3000000000, "d": 1.0, "e": 1e3, "n": null, "s": "\u00fc😀"}
            {"_id": 2, "a": {"$date": "2024-05-31T12:00:00.123+02:00"}, "b": {"$date": {"$numberLong": "-1"}}, "c": {"$numberLong": "1"}}
            {"_id": 3, "a": {"$numberDecimal": "1.10"}, "b": {"$uuid": "00112233-4455-6677-8899-aabbccddeeff"}, "c.d": [{"$ref": "x"}]}
            {"_id": 4, "a": {"$regularExpression": {"pattern": "^a", "options": "i"}}}
            {"_id": 5, "a": {"$binary": {"base64": "AQ==", "subType": "00"}}}
            """);
        await RunToolAsync("mongoimport", "--db=reference", "--maintainInsertionOrder", $"--file={path}");

        await LoadAsync(MongoMigration.FromFile(path));

        Assert.Equal(await DescribeAsync("reference"), await DescribeAsync("test"));
    }

    [Theory]
    [Needs("mongodump", "mongorestore")]
    [InlineData("--out={0}")]
    [InlineData("--out={0} --gzip")]
    [InlineData("--archive={0}/shop.agz --gzip")]
    public async Task A_dump_is_restored_into_the_main_database(string arguments)
    {
        string[] commands =
        [
            "{ create: 'a/b.c', collation: { locale: 'de' } }",
            "{ insert: 'a/b.c', documents: [{ _id: 2, n: 1.0 }, { _id: 1, n: 'old' }] }",
            "{ collMod: 'a/b.c', validator: { n: { $type: 'number' } } }",
            "{ createIndexes: 'a/b.c', indexes: [{ key: { n: 1 }, name: 'n', unique: true, collation: { locale: 'simple' } }] }",
            "{ createIndexes: 'empty', indexes: [{ key: { title: 'text' }, name: 'words' }] }",
            "{ create: 'series', timeseries: { timeField: 't' } }",
            "{ insert: 'series', documents: [{ t: ISODate('2020-01-01T00:00:00Z'), n: 1 }] }",
            "{ create: 'view', viewOn: 'a/b.c', pipeline: [{ $limit: 1 }], collation: { locale: 'de' } }",
        ];
        Array.ForEach(commands, command => _client.GetDatabase("shop").RunCommand<BsonDocument>(command));
        await RunToolAsync("mongodump", arguments.Replace("{0}", _seed.Path, StringComparison.Ordinal).Split(' '));
        var dumped = await DescribeAsync("shop");
        await _client.DropDatabaseAsync("shop");

        await LoadAsync(MongoMigration.FromDirectory(_seed.Path));

        Assert.Equal(dumped, await DescribeAsync("test"));
    }

    [Fact]
    [Needs("mongodump")]
    public async Task An_archive_without_collections_is_an_error()
    {
        await RunToolAsync("mongodump", "--db=missing", $"--archive={_seed.Path}/empty.archive");

        Assert.Contains("empty.archive has no collection to restore", await RefuseAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"indexes": [{"key": {"n": 1}, "unique": true}]}""", "document 3 at line 3: E11000")]
    [InlineData("""{"options": {"validator": {"n": 1}}}""", "document 2 at line 2: Document failed validation")]
    public async Task A_document_that_the_server_refuses_is_named(string metadata, string message)
    {
        _seed.Add("a.metadata.json", metadata);
        _seed.Add("a.json", "{n: 1}\n{n: 2}\n{n: 1}");

        Assert.Contains($"a.json, {message}", await RefuseAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_BSON_file_that_was_cut_off_is_refused()
    {
        var document = new BsonDocument("_id", 1).ToBson();
        _seed.Add("a.bson", [.. document, .. document[..^1]]);

        Assert.Contains($"a.bson, document 2 at byte {document.Length}: it is cut off", await RefuseAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Many_batches_keep_their_order()
    {
        var ids = Enumerable.Range(0, 50_000).Reverse().ToList();
        _seed.Add("a.jsonl.gz", SeedFolder.Compress(string.Join('\n', ids.Select(id => $"{{\"_id\": {id}}}"))));

        await LoadAsync(MongoMigration.FromDirectory(_seed.Path));

        Assert.Equal(ids, (await FindAsync("test", "a")).Select(document => document["_id"].AsInt32));
    }

    [Fact]
    public async Task The_dumps_of_several_databases_keep_their_names()
    {
        _seed.Add("test/a.bson", new BsonDocument("_id", 1).ToBson());
        _seed.Add("audit/a.bson", new BsonDocument("_id", 2).ToBson());

        await LoadAsync(MongoMigration.FromDirectory($"{_seed.Path}/test"), MongoMigration.FromDirectory($"{_seed.Path}/audit"));

        Assert.Equal(1, Assert.Single(await FindAsync("test", "a"))["_id"]);
        Assert.Equal(2, Assert.Single(await FindAsync("audit", "a"))["_id"]);
    }

    [Fact]
    [Slow]
    [Needs("mongosh")]
    public async Task A_script_that_removes_the_documents_beside_it_needs_a_number()
    {
        _seed.Add("users.json", "{}");
        _seed.Add("init.js", "db.users.drop();");

        Assert.Contains("has removed all documents", await RefuseAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Migrations_that_fill_only_another_database_fail()
    {
        var migration = MongoMigration.FromCode("code", (_, token) => _client.GetDatabase("shop").CreateCollectionAsync("a", null, token));

        var refusal = await Assert.ThrowsAsync<MigrationException>(() => LoadAsync(migration));

        Assert.Contains("Set Database = \"shop\"", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Slow]
    [Needs("mongosh")]
    public async Task A_script_reaches_its_own_server_under_the_default_address_and_no_other()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var port = ((IPEndPoint)other.LocalEndpoint).Port;
        _seed.Add("init.js", $$"""
            const { MONGO_INITDB_ROOT_USERNAME: user, MONGO_INITDB_ROOT_PASSWORD: password } = process.env;
            db.getSiblingDB('admin').auth(user, password);
            db.a.insertOne({ _id: 1 });
            new Mongo().getDB('test').a.insertOne({ _id: 2 });
            connect('mongodb://localhost:27017/test').a.insertOne({ _id: 3 });
            try { require('net').connect({{port}}, '127.0.0.1'); } catch { db.a.insertOne({ _id: 4 }); }
            new Mongo('127.0.0.1:{{port}}');
            """);

        Assert.Matches("(?s)mongosh failed on .*init.js.*only to its own server", await RefuseAsync());

        Assert.Equal([1, 2, 3, 4], (await FindAsync("test", "a")).Select(document => document["_id"].AsInt32));
        Assert.False(other.Pending());
    }

    [Fact]
    [Slow]
    [Needs("mongosh")]
    public async Task A_script_that_only_exports_its_work_is_an_error()
    {
        _seed.Add("20240101-index.js", "module.exports = { async up(db) { await db.collection('a').createIndex({ n: 1 }); } };");

        Assert.Contains("exports the function up", await RefuseAsync(), StringComparison.Ordinal);
    }

    private Task LoadAsync(params MongoMigration[] migrations) =>
        new MigrationRun(migrations, "test", executable: null).RunAsync(mongo.Members, CancellationToken.None);

    private async Task<string> RefuseAsync() =>
        (await Assert.ThrowsAsync<MigrationException>(() => LoadAsync(MongoMigration.FromDirectory(_seed.Path)))).Message;

    private Task<List<BsonDocument>> FindAsync(string database, string collection) =>
        _client.GetDatabase(database).GetCollection<BsonDocument>(collection).Find("{}").ToListAsync();

    private async Task RunToolAsync(string tool, params string[] arguments)
    {
        var config = _seed.Add(".config", $"uri: {mongo.ConnectionString.Replace("/test?", "/?", StringComparison.Ordinal)}");
        using var process = Process.Start(Prerequisites.GetPath(tool), [$"--config={config}", "--quiet", .. arguments]);
        await process.WaitForExitAsync();
        Assert.Equal(0, process.ExitCode);
    }

    private async Task<List<string>> DescribeAsync(string name)
    {
        var database = _client.GetDatabase(name);
        var lines = new List<string>();
        foreach (var entry in await (await database.ListCollectionsAsync()).ToListAsync())
        {
            var collection = entry["name"].AsString;
            lines.Add($"{collection}: {entry["options"]}");
            if (entry["type"] != "view" && collection != "system.views")
            {
                var indexes = await (await database.GetCollection<BsonDocument>(collection).Indexes.ListAsync()).ToListAsync();
                lines.AddRange(indexes.Select(index => $"{collection}: {new BsonDocument(index.OrderBy(field => field.Name))}"));
                lines.Add($"{collection}: {Convert.ToHexString([.. (await FindAsync(name, collection)).SelectMany(one => one.ToBson())])}");
            }
        }

        return [.. lines.Order(StringComparer.Ordinal)];
    }
}
