using Armadillo.Testing.Sweeps.Tests.Readers;
using Armadillo.Testing.Tests.Protocols;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.Sweeps.Tests;

[Slow]
[Collection(nameof(Mongo))]
public sealed class MongoDbTests(Mongo mongo)
{
    [Fact]
    [Needs("mongod")]
    public async Task The_reader_finds_the_effects_in_any_slicing()
    {
        using var transcript = new Transcript(mongo["db"]);
        using var client = new MongoClient(transcript.ConnectionString);
        var accounts = GetAccounts(client);
        await accounts.InsertOneAsync(new() { { "_id", 1 }, { "note", new string('x', 100_000) } });
        await accounts.UpdateOneAsync("{ _id: 9 }", "{ $set: { balance: 1 } }");
        await accounts.UpdateOneAsync("{ _id: 2 }", "{ $set: { balance: 1 } }", new UpdateOptions { IsUpsert = true });
        await accounts.FindOneAndDeleteAsync("{ _id: 9 }");
        await accounts.FindOneAndDeleteAsync("{ _id: 1 }");
        await Assert.ThrowsAsync<MongoWriteException>(() => accounts.InsertOneAsync(new("_id", 2)));
        await accounts.CountDocumentsAsync("{}");
        using var session = await client.StartSessionAsync();
        foreach (var commits in new[] { false, true })
        {
            session.StartTransaction();
            await accounts.InsertOneAsync(session, new("_id", 3));
            await accounts.FindOneAndReplaceAsync<BsonDocument>(session, "{ _id: 3 }", new("note", new string('x', 100_000)));
            await (commits ? session.CommitTransactionAsync() : session.AbortTransactionAsync());
        }

        Assert.Equal(
            [
                "! insert accounts: 1 document",
                "update accounts: 0 documents",
                "! update accounts: 1 document",
                "findAndModify accounts: 0 documents",
                "! findAndModify accounts: 1 document",
                "insert accounts: error 11000",
                "aggregate accounts: 1 document",
                "insert accounts: 1 document",
                "findAndModify accounts: 1 document",
                "abortTransaction: ok",
                "insert accounts: 1 document",
                "findAndModify accounts: 1 document",
                "! commitTransaction (insert accounts, findAndModify accounts): ok",
            ],
            transcript.Read());
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_command_has_its_collection_conditions_and_values()
    {
        using var transcript = new Transcript(mongo["db"]);
        using var client = new MongoClient(transcript.ConnectionString);
        var accounts = GetAccounts(client);
        var wide = new BsonDocument { { "note", new string('x', 3000) }, { "n", 5L } };

        await accounts.InsertOneAsync(BsonDocument.Parse("{ _id: 1, home: { city: 'x' } }"));
        await accounts.UpdateOneAsync("{ _id: 1, n: { $gt: 1 } }", "{ $set: { m: true }, $inc: { n: 1 } }");
        BsonDocument[] stages = [BsonDocument.Parse("{ $set: { m: 105, n: { $add: ['$n', 1] }, o: '$m' } }")];
        await accounts.UpdateOneAsync("{ _id: 1 }", new PipelineUpdateDefinition<BsonDocument>(stages));
        await accounts.BulkWriteAsync([.. Enumerable.Range(1, 4).Select(id => new DeleteOneModel<BsonDocument>($"{{ _id: {id} }}"))]);
        await accounts.ReplaceOneAsync("{ $or: [{ _id: 1 }, { _id: 2 }] }", wide);
        await accounts.FindOneAndDeleteAsync("{ _id: { $eq: 'a' } }");
        await accounts.CountDocumentsAsync("{ n: 2 }");

        Assert.Equal(
            [
                "Insert accounts [] _id=1 home.city=x",
                "Update accounts [_id=1+] m=true n",
                "Update accounts [_id=1] m=105 n o",
                "Delete accounts [_id=1] | Delete accounts [_id=2] | Delete accounts [_id=3] | Delete accounts [_id=4]",
                $"Update accounts [+] note={wide["note"]} n=5",
                "Delete accounts [_id=a]",
                "Read accounts [n=2]",
            ],
            transcript.ListRequests().Select(request => StatementText.OfTables(request.Statements)).Where(text => text.Length > 0));
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_command_that_changes_the_schema_is_an_effect_without_rows()
    {
        using var transcript = new Transcript(mongo["db"]);
        using var client = new MongoClient(transcript.ConnectionString);
        var accounts = GetAccounts(client);
        await accounts.InsertOneAsync(new("_id", 1));
        await accounts.Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>("{ name: 1 }"));
        await accounts.Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>("{ name: 1 }"));
        await accounts.Database.RenameCollectionAsync("accounts", "old");
        await Assert.ThrowsAsync<MongoCommandException>(() => accounts.Database.RenameCollectionAsync("accounts", "older"));
        await accounts.Database.DropCollectionAsync("old");
        await accounts.Database.DropCollectionAsync("old");
        using var session = await client.StartSessionAsync();
        foreach (var commits in new[] { false, true })
        {
            session.StartTransaction();
            await accounts.Database.CreateCollectionAsync(session, "tenant");
            await (commits ? session.CommitTransactionAsync() : session.AbortTransactionAsync());
        }

        Assert.Equal(["createIndexes", "renameCollection", "drop", "create"], transcript.ListRowlessEffects());
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_command_that_creates_nothing_is_no_effect()
    {
        using var transcript = new Transcript(mongo["db"]);
        using var client = new MongoClient(transcript.ConnectionString);
        var accounts = GetAccounts(client);
        foreach (var keys in new[] { "{ _id: 1 }", "{ name: 1 }", "{ name: 1 }" })
        {
            await accounts.Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>(keys));
        }

        await Assert.ThrowsAsync<MongoCommandException>(
            () => accounts.Database.CreateCollectionAsync("accounts", new CreateCollectionOptions { Capped = true, MaxSize = 4096 }));

        Assert.Equal(
            [
                "! createIndexes accounts: ok",
                "! createIndexes accounts: ok",
                "createIndexes accounts: ok",
                "create accounts: error 48",
            ],
            transcript.Read());
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_race_sweep_finds_a_lost_update_and_follows_a_write_that_waits_for_a_transaction()
    {
        using var client = new MongoClient(mongo["db"].Access["connectionString"]);
        var accounts = GetAccounts(client);
        var options =
            new RaceOptions { Arrange = token => accounts.InsertOneAsync(new("balance", 100), cancellationToken: token), FreeRuns = 1 };

        var failure = await Assert.ThrowsAsync<SweepException>(
            () => mongo.SweepRacesAsync(DepositAsync, IncrementAsync, AssertBalanceAsync, options));
        var result = await mongo.SweepRacesAsync(DepositInTransactionAsync, IncrementAsync, AssertBalanceAsync, options);

        Assert.Equal(["ABA"], failure.BrokenPoints);
        Assert.Contains("AABAB", result.Orders);
        Assert.Contains("update accounts { } { \"$inc\" : { \"balance\" : 10 } }", failure.Message, StringComparison.Ordinal);

        var derived = await Assert.ThrowsAsync<SweepException>(() => mongo.SweepRacesAsync(DepositAsync, options));
        Assert.Matches(@"(?s)\ALost update of accounts\.balance: .*but found +written to accounts \(.*balance=110", derived.Message);

        Task IncrementAsync(CancellationToken token) =>
            accounts.UpdateOneAsync("{}", "{ $inc: { balance: 10 } }", cancellationToken: token);

        async Task AssertBalanceAsync(CancellationToken token) =>
            Assert.Equal(120, (await accounts.Find("{}").SingleAsync(token))["balance"]);

        async Task DepositAsync(CancellationToken token)
        {
            using var session = await client.StartSessionAsync(cancellationToken: token);
            await ReadAndWriteAsync(session, token);
        }

        async Task DepositInTransactionAsync(CancellationToken token)
        {
            using var session = await client.StartSessionAsync(cancellationToken: token);
            await session.WithTransactionAsync(ReadAndWriteAsync, cancellationToken: token);
        }

        async Task<UpdateResult> ReadAndWriteAsync(IClientSessionHandle session, CancellationToken token)
        {
            var balance = (await accounts.Find(session, "{}").SingleAsync(token))["balance"].AsInt32;
            return await accounts.UpdateOneAsync(session, "{}", $"{{ $set: {{ balance: {balance + 10} }} }}", cancellationToken: token);
        }
    }

    private static IMongoCollection<BsonDocument> GetAccounts(MongoClient client) =>
        client.GetDatabase("bank").GetCollection<BsonDocument>("accounts");
}
