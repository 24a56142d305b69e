using Armadillo.Testing;
using Armadillo.Testing.FailurePoints;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

public sealed class ServerTests(MongoDbServer mongo, TestMongoDb database) : IClassFixture<MongoDbFixture>
{
    private readonly IMongoCollection<BsonDocument> _orders =
        new MongoClient(database.ConnectionString).GetDatabase(database.Name).GetCollection<BsonDocument>("orders");

    [Fact]
    [Needs("mongod")]
    public async Task A_single_server_has_transactions_and_keeps_them_through_a_kill()
    {
        using var session = await _orders.Database.Client.StartSessionAsync();
        session.StartTransaction();
        await _orders.InsertOneAsync(session, new("n", 1));
        await session.CommitTransactionAsync();

        await mongo.Instance.KillAsync();
        await mongo.Instance.StartAsync();

        Assert.Equal(database.Name, MongoUrl.Create(database.ConnectionString).DatabaseName);
        Assert.Equal(1, await _orders.CountDocumentsAsync(new BsonDocument()));
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_client_needs_the_random_password()
    {
        using var stranger = new MongoClient($"mongodb://{mongo.Instance.Address}/?directConnection=true");
        var orders = stranger.GetDatabase(database.Name).GetCollection<BsonDocument>("orders");

        var refusal = await Assert.ThrowsAsync<MongoCommandException>(() => orders.InsertOneAsync(new("n", 1)));

        Assert.Equal("Unauthorized", refusal.CodeName);
    }

    [Theory]
    [Slow]
    [Needs("mongod")]
    [InlineData("p@ss/wörd?")]
    [InlineData(null)]
    public async Task The_spec_chooses_the_password_or_turns_the_login_off(string? password)
    {
        await using var other = new MongoDbFixture { InitialSpec = new() { Password = password, Authentication = password is not null } };
        await other.StartAsync();
        using var client = new MongoClient(other.ConnectionString);

        await client.GetDatabase("test").GetCollection<BsonDocument>("orders").InsertOneAsync(new("n", 1));

        Assert.Equal(password, MongoUrl.Create(other.ConnectionString).Password);
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_failure_point_can_refuse_logins_and_still_be_cleared()
    {
        await using var point = await mongo.FailCommandAsync(CommandFailure.Error(18, "saslStart", "saslContinue"));
        using var client = new MongoClient($"{database.ConnectionString}&appName=refused");

        await Assert.ThrowsAsync<MongoAuthenticationException>(() => client.ListDatabaseNamesAsync());
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_failure_point_has_modes_data_and_a_count_of_its_own()
    {
        await using (var point = await mongo.FailCommandAsync(CommandFailure.Error(11000, "insert").Times(2)))
        {
            Assert.Equal([false, false, true], await InsertAsync(3));
            await point.WaitForHitAsync(count: 2);
        }

        var skipping = await mongo.FailCommandAsync(CommandFailure.Error(11000, "insert").AfterSkipping(1));
        Assert.Equal([true, false], await InsertAsync(2));
        await skipping.DisposeAsync();

        var briefly = CommandFailure.Delay(TimeSpan.FromMilliseconds(1), "insert");
        await using var delay = await mongo.FailCommandAsync(briefly.WithProbability(1));
        Assert.Equal([true], await InsertAsync(1));
        Assert.Equal((1, 1), (await skipping.CountHitsAsync(), await delay.CountHitsAsync()));
        await Assert.ThrowsAsync<InvalidOperationException>(() => mongo.FailCommandAsync(CommandFailure.CloseConnection("find")));
    }

    [Fact]
    [Needs("mongod")]
    public async Task What_the_server_lacks_is_refused_by_name()
    {
        Assert.Contains("Fail.Crash", await RefuseAsync<NotSupportedException>("failCommand", Fail.Crash));
        Assert.Contains("a seed", await RefuseAsync<NotSupportedException>("failCommand", Fail.Enable().WithProbability(0.5, seed: 1)));
        Assert.Contains("only one of", await RefuseAsync<NotSupportedException>("failCommand", Fail.Enable().AfterSkipping(1).Once()));
        Assert.Contains("not a JSON document", await RefuseAsync<ArgumentException>("failCommand", Fail.Enable("{")));
        Assert.Contains("noSuchPoint", await RefuseAsync<InvalidOperationException>("noSuchPoint", Fail.Enable()));

        async Task<string> RefuseAsync<TException>(string name, Fail fail)
            where TException : Exception =>
            (await Assert.ThrowsAsync<TException>(() => mongo.Instance.FailurePoints.SetAsync(name, fail))).Message;
    }

    private async Task<List<bool>> InsertAsync(int count)
    {
        var results = new List<bool>();
        while (results.Count < count)
        {
            results.Add(await Record.ExceptionAsync(() => _orders.InsertOneAsync([])) is null);
        }

        return results;
    }
}

public sealed class TestMongoDbTests(TestMongoDb database) : IClassFixture<TestMongoDbTests.WithIndex>
{
    [Theory]
    [Needs("mongod")]
    [InlineData("ada")]
    [InlineData("bob")]
    public async Task A_test_has_the_indexes_of_the_baseline_and_no_documents_of_others_in_any_database(string name)
    {
        using var client = new MongoClient(database.ConnectionString);
        var users = client.GetDatabase(database.Name).GetCollection<BsonDocument>("users");
        var books = client.GetDatabase("bookstore").GetCollection<BsonDocument>("books");

        await users.InsertOneAsync(new("name", name));
        await books.InsertOneAsync([]);

        await Assert.ThrowsAsync<MongoWriteException>(() => users.InsertOneAsync(new("name", name)));
        Assert.Equal(1, await books.CountDocumentsAsync("{}"));
    }

    public sealed class WithIndex : MongoDbFixture
    {
        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            using var client = new MongoClient(ConnectionString);
            var index = new CreateIndexModel<BsonDocument>("{ name: 1 }", new CreateIndexOptions { Unique = true });
            await client.GetDatabase("test").GetCollection<BsonDocument>("users").Indexes.CreateOneAsync(index, null, cancellationToken);
        }
    }
}

public sealed class SpecTests
{
    [Fact]
    public void All_problems_of_a_spec_are_named()
    {
        var spec = new MongoDbSpec { Members = 8, Database = "a.b", Arguments = ["--auth", "--port=1"] };

        var failure = Assert.Throws<SpecException>(spec.ToTopologySpec);

        Assert.All(["Members is 8", "Database is 'a.b'", "--auth", "--port"], text => Assert.Contains(text, failure.Message));
    }
}
