using System.Diagnostics;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.Sweeps.Tests.CallSites;

[Collection(nameof(Mongo))]
public sealed class MongoDbLineTests(Mongo mongo)
{
    private readonly SentLines _lines = new(mongo);

    [Fact]
    [Needs("mongod")]
    public Task Commands_and_their_commit_have_their_lines() => _lines.AssertSendersAsync(async () =>
    {
        using var client = new MongoClient(mongo["db"].Access["connectionString"]);
        var accounts = client.GetDatabase("bank").GetCollection<BsonDocument>("accounts");

        // An asynchronous first call would await the discovery of the server, and so have no line.
        accounts.InsertOne(new("_id", 1), options: null, _lines.Here());
        await accounts.Find("{}").ToListAsync(_lines.Here());
        using var session = await client.StartSessionAsync();
        session.StartTransaction();
        await accounts.InsertOneAsync(session, new("_id", 2), options: null, _lines.Here());
        Assert.Null(Activity.Current);
        await session.CommitTransactionAsync(_lines.Here());
    });
}
