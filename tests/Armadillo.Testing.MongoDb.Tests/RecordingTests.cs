using Armadillo.Testing.Recordings;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

[Needs("mongod")]
[Slow]
[Collection(nameof(ObservedMongoDb))]
public sealed class RecordingTests(TestMongoDb database) : IDisposable
{
    private readonly MongoClient _client = new(database.ConnectionString);

    private IMongoDatabase Shop => _client.GetDatabase(database.Name);

    private IMongoCollection<BsonDocument> Orders => Shop.GetCollection<BsonDocument>("orders");

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task A_missing_collection_fails_a_selection_only_if_it_resembles_a_recorded_one()
    {
        await Shop.CreateCollectionAsync("borders");

        var sent = await database.RecordRequestsAsync(() => Orders.InsertOneAsync([]));

        sent.AssertExactly(0, Requests.Writing("audit"));
        sent.AssertExactly(0, Requests.Writing("borders"));
        sent.AssertExactly(0, Requests.Writing("orders2"));
        sent.AssertExactly(0, Requests.Writing("order:*"));
        Assert.Matches("Write \"orders\"", Assert.Throws<RequestAssertionException>(() => sent.Where(Requests.Writing("order"))).Message);
    }

    [Fact]
    public async Task A_recording_agrees_with_the_profiler()
    {
        await Shop.CreateCollectionAsync("orders");
        await Shop.RunCommandAsync<BsonDocument>("{ profile: 2 }");

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await Orders.InsertManyAsync(Enumerable.Range(1, 5).Select(id => new BsonDocument("_id", id)));
            await Orders.Find("{ _id: { $gt: 0 } }", new FindOptions { BatchSize = 2 }).ToListAsync();
            await Assert.ThrowsAnyAsync<MongoBulkWriteException>(() => Orders.BulkWriteAsync([Set("a"), Set("_id"), Set("b")]));
            await Orders.DeleteManyAsync("{ _id: { $in: [1, 2] } }");
        });

        await Shop.RunCommandAsync<BsonDocument>("{ profile: 0 }");
        var profile = await Shop.GetCollection<BsonDocument>("system.profile").Find($"{{ ns: '{database.Name}.orders' }}").ToListAsync();
        Assert.Equal(profile.Select(Describe), sent.Where(entry => !entry.WasSkipped).Select(DescribeSent));
        Assert.Equal(
            """
            mongodb: insert orders { _id: ? } [5 rows]
            mongodb: find orders { _id: { $gt: ? } } [2 rows]
            mongodb: getMore [2 rows]
            mongodb: getMore [1 row]
            mongodb (batch 1): update orders { _id: ? } { $set: { a: ? } }
            mongodb (batch 1): update orders { _id: ? } { $set: { _id: ? } } [error 66]
            mongodb (batch 1): update orders { _id: ? } { $set: { b: ? } } [skipped]
            mongodb: delete orders { _id: { $in: [?] } } [2 rows]
            """,
            string.Join('\n', sent));
        sent.AssertNoRepeats();

        static UpdateOneModel<BsonDocument> Set(string field) => new("{ _id: 1 }", $"{{ $set: {{ {field}: 9 }} }}");

        // The response to a batch of updates has no count for each of them.
        static string DescribeSent(SentRequest entry) =>
            entry.Text.Split(' ')[0] is var verb and not "update" ? $"{verb} {entry.RowCount}" : "update ";

        static string Describe(BsonDocument entry) => entry["op"].AsString switch
        {
            "insert" => $"insert {entry["ninserted"]}",
            "query" => $"find {entry["nreturned"]}",
            "getmore" => $"getMore {entry["nreturned"]}",
            "remove" => $"delete {entry["ndeleted"]}",
            var other => $"{other} ",
        };
    }

    [Fact]
    public async Task Results_of_any_size_are_counted()
    {
        await Orders.InsertManyAsync(Enumerable.Range(0, 2000).Select(id => new BsonDocument("note", $"{id}{new string('x', 1000)}")));

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await Orders.Find("{}").ToListAsync();
            using var notes = await Orders.DistinctAsync<string>("note", "{}");
        });

        Assert.Equal([101, 1899, 2000], sent.Select(entry => entry.RowCount));
    }

    [Fact]
    public async Task Writes_that_no_response_counts_do_not_pass_as_zero_rows()
    {
        var settings = MongoClientSettings.FromConnectionString(database.ConnectionString);
        settings.MaxConnectionPoolSize = 1;
        using var client = new MongoClient(settings);
        var orders = client.GetDatabase(database.Name).GetCollection<BsonDocument>("orders");

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await orders.WithWriteConcern(WriteConcern.Unacknowledged).InsertOneAsync([]);
            await orders.Aggregate().AppendStage<BsonDocument>("{ $out: 'copies' }").ToCollectionAsync();
        });

        sent.AssertExactly(2);
        Assert.All(sent, entry => Assert.Throws<InvalidOperationException>(() => entry.RowCount));
    }

    [Fact]
    public async Task Another_order_is_no_repeat()
    {
        string[] orders = ["{ placed: -1 }", "{ placed: 1 }", "{ total: 1 }"];

        var sent = await database.RecordRequestsAsync(async () =>
        {
            foreach (var order in orders)
            {
                await Orders.Find("{}").Sort(order).Limit(5).ToListAsync();
                await Orders.Aggregate().Sort(order).ToListAsync();
            }
        });

        sent.AssertNoRepeats();
        Assert.Equal("find orders {} sort { placed: -1 } limit ?", sent[0].Text);
    }

    [Fact]
    public async Task A_transaction_without_an_end_is_left_open()
    {
        using var session = await _client.StartSessionAsync();
        session.StartTransaction();

        var sent = await database.RecordRequestsAsync(() => Orders.DeleteManyAsync(session, "{}"));

        Assert.Throws<RequestAssertionException>(sent.AssertNothingLeftOpen);
    }

    [Fact]
    public async Task A_command_that_is_sent_to_admin_belongs_to_the_database_that_it_changes()
    {
        await Orders.InsertOneAsync([]);

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await Shop.RenameCollectionAsync("orders", "sales");

            // A server before version 8 refuses this command, which is recorded all the same.
            var bulk = $"{{ bulkWrite: 1, ops: [{{ insert: 0, document: {{}} }}], nsInfo: [{{ ns: '{database.Name}.sales' }}] }}";
            await Record.ExceptionAsync(() => _client.GetDatabase("admin").RunCommandAsync<BsonDocument>(bulk));
        });

        Assert.Equal(["renameCollection", "bulkWrite"], sent.Select(entry => entry.Text.Split(' ')[0]));
    }

    [Fact]
    public async Task A_bulk_write_does_not_pass_with_the_length_of_its_cursor_as_its_rows()
    {
        await Orders.InsertManyAsync([[], []]);
        var bulk = $$"""
            { bulkWrite: 1, ops: [{ delete: 0, filter: {}, multi: true }], nsInfo: [{ ns: '{{database.Name}}.orders' }] }
            """;

        // The cursor has one result for both documents. A server before version 8 refuses the command.
        var sent = await database.RecordRequestsAsync(async () =>
        {
            await Record.ExceptionAsync(() => _client.GetDatabase("admin").RunCommandAsync<BsonDocument>(bulk));
        });

        var entry = Assert.Single(sent);
        Assert.Throws<InvalidOperationException>(() => entry.RowCount);
    }

    [Fact]
    public async Task A_commit_has_the_transaction_of_its_commands_and_a_long_response_its_count()
    {
        await Orders.InsertManyAsync([new BsonDocument("note", new string('x', 100_000)), []]);
        using var session = await _client.StartSessionAsync();

        var sent = await database.RecordRequestsAsync(async () =>
        {
            await Orders.Find("{}").ToListAsync();
            session.StartTransaction();
            await Orders.DeleteManyAsync(session, "{}");
            await session.CommitTransactionAsync();
        });

        Assert.Equal([null, 1, 1], sent.Select(entry => entry.Transaction));
        Assert.Equal([2, 2, null], sent.Select(entry => entry.RowCount));
        sent.AssertNothingLeftOpen();
    }
}
