using Armadillo.Testing.MongoDb.Protocol;
using Microsoft.Extensions.DependencyInjection;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

/// <summary>The second server stands for an application, whose work the tests do.</summary>
public sealed class WithApplication() : SystemFixture(
    new MongoDbSpec { ExcludeFromReset = ["locks"] },
    new ServerSpec("sh", "-c", "exec sleep 1000", "{mongodb:connectionString}") { Name = "web" })
{
    public IMongoDatabase Database => new MongoClient(this["mongodb"].Access["connectionString"]).GetDatabase("test");

    /// <summary>The quiet period is long, so that a stalled test machine does not look like a finished worker.</summary>
    protected override void ConfigureServices(IServiceCollection services) =>
        services.Configure<TestOptions>(options => (options.VerifyReset, options.QuietPeriod) = (true, TimeSpan.FromSeconds(1)));

    protected override async Task OnStartedAsync(CancellationToken cancellationToken)
    {
        var customers = Database.GetCollection<BsonDocument>("customers");
        var seeds = Enumerable.Range(1, 200).Select(id => new BsonDocument { { "_id", id }, { "number", id } });
        await customers.InsertManyAsync(seeds, cancellationToken: cancellationToken);
        var unique = new CreateIndexModel<BsonDocument>("{ number: 1 }", new() { Unique = true });
        await customers.Indexes.CreateOneAsync(unique, cancellationToken: cancellationToken);
    }
}

public sealed class ApplicationTests(WithApplication system) : IClassFixture<WithApplication>
{
    private readonly IMongoCollection<BsonDocument> _customers = system.Database.GetCollection<BsonDocument>("customers");

    [Fact]
    [Needs("mongod")]
    public async Task A_watcher_sees_only_the_documents_that_the_test_has_changed()
    {
        await _customers.UpdateOneAsync("{ _id: 1 }", "{ $set: { name: 'Ann' } }");
        using var stream = await _customers.WatchAsync();

        await system.ResetAsync();
        await _customers.InsertOneAsync(new BsonDocument("_id", "end"));

        var seen = stream.ToEnumerable().TakeWhile(change => change.DocumentKey["_id"] != "end");
        Assert.Equal(["Replace 1"], seen.Select(change => $"{change.OperationType} {change.DocumentKey["_id"]}"));
    }

    [Fact]
    [Needs("mongod")]
    public async Task What_a_watcher_writes_in_response_to_the_reset_is_undone()
    {
        var audit = system.Database.GetCollection<BsonDocument>("audit");
        await _customers.InsertOneAsync(new("number", -1));
        audit.InsertOne(new BsonDocument("change", "Insert"));
        using var stream = await _customers.WatchAsync();
        var watcher = Task.Factory.StartNew(
            () => audit.InsertOne(new BsonDocument("change", $"{stream.ToEnumerable().First().OperationType}")),
            TaskCreationOptions.LongRunning);

        await system.ResetAsync();

        await watcher;
        Assert.Equal(0, await audit.CountDocumentsAsync("{}"));
    }

    [Theory]
    [Needs("mongod")]
    [InlineData("insert", true)]
    [InlineData("delete", false)]
    public async Task Only_a_change_that_passes_the_filter_of_a_stream_needs_a_wait(string watched, bool isReported)
    {
        var filter = new EmptyPipelineDefinition<ChangeStreamDocument<BsonDocument>>().Match($"{{ operationType: '{watched}' }}");
        using var stream = await system.Database.WatchAsync(filter);
        using var primary = await system.GetServer<MongoDbServer>().ConnectToPrimaryAsync(CancellationToken.None);
        var streams = await ChangeStreams.FindAsync(primary, CancellationToken.None);

        await _customers.WithWriteConcern(WriteConcern.WMajority).InsertOneAsync(new("number", -1));

        Assert.Equal(isReported, await streams!.HaveEventsAsync(CancellationToken.None));
    }

    [Fact]
    [Needs("mongod")]
    public async Task What_is_created_at_first_use_is_emptied_and_what_is_excluded_is_left_alone()
    {
        var users = system.Database.GetCollection<BsonDocument>("users");
        var locks = system.Database.GetCollection<BsonDocument>("locks");
        await users.Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>("{ address: 1 }", new() { Unique = true }));
        await users.InsertOneAsync(new("address", "ann"));
        await locks.InsertOneAsync([]);

        await system.ResetAsync();

        await users.InsertOneAsync(new("address", "ann"));
        await Assert.ThrowsAsync<MongoWriteException>(() => users.InsertOneAsync(new("address", "ann")));
        Assert.Equal(1, await locks.CountDocumentsAsync("{}"));
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_transaction_that_has_swapped_unique_values_is_undone_on_the_fast_path()
    {
        var process = system["mongodb"].ProcessId;
        using var session = await _customers.Database.Client.StartSessionAsync();
        session.StartTransaction();
        foreach (var (id, number) in new[] { (1, 0), (2, 1), (1, 2) })
        {
            await _customers.UpdateOneAsync(session, $"{{ _id: {id} }}", $"{{ $set: {{ number: {number} }} }}");
        }

        await session.CommitTransactionAsync();

        await system.ResetAsync();

        Assert.Equal(1, (await _customers.Find("{ _id: 1 }").SingleAsync())["number"]);
        Assert.Equal(process, system["mongodb"].ProcessId);
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_heartbeat_that_a_test_began_fails_the_wait_and_is_undone()
    {
        var process = system["mongodb"].ProcessId;
        using var stop = new CancellationTokenSource();
        var heartbeat = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                await _customers.UpdateOneAsync("{ _id: 1 }", "{ $currentDate: { renewed: true } }");
            }
        });
        await _customers.InsertOneAsync(new("number", -1));

        var error = await Assert.ThrowsAsync<WaitTimeoutException>(() => system.WaitUntilIdleAsync(TimeSpan.Zero));
        await stop.CancelAsync();
        await heartbeat;
        await system.ResetAsync();

        Assert.Contains("""ExcludeFromReset = ["customers"]""", error.Message, StringComparison.Ordinal);
        Assert.Equal(200, await _customers.CountDocumentsAsync("{}"));
        Assert.Equal(process, system["mongodb"].ProcessId);
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_transaction_is_pending_until_its_connection_is_gone()
    {
        var settings = MongoClientSettings.FromConnectionString(system["mongodb"].Access["connectionString"]);
        settings.ApplicationName = "killed";
        var client = new MongoClient(settings);
        var session = await client.StartSessionAsync();
        session.StartTransaction();
        await client.GetDatabase("test").GetCollection<BsonDocument>("customers").DeleteOneAsync(session, "{ _id: 1 }");

        var error = await Assert.ThrowsAsync<WaitTimeoutException>(() => system.WaitUntilIdleAsync(TimeSpan.Zero));
        Assert.Contains("a transaction is open", error.Message, StringComparison.Ordinal);

        ClusterRegistry.Instance.UnregisterAndDisposeCluster(client.Cluster);
        await system.WaitUntilIdleAsync();
    }

    [Fact]
    [Needs("mongod")]
    public async Task A_transaction_waits_for_a_lock_no_longer_than_by_default()
    {
        var command = BsonDocument.Parse("{ getParameter: 1, maxTransactionLockRequestTimeoutMillis: 1 }");

        var response = await system.Database.Client.GetDatabase("admin").RunCommandAsync<BsonDocument>(command);

        Assert.Equal(5, response["maxTransactionLockRequestTimeoutMillis"]);
    }

    [Fact]
    [Needs("mongod")]
    public async Task The_files_of_dropped_databases_are_closed()
    {
        var server = system.GetServer<MongoDbServer>();
        var descriptors = $"/proc/{server.Instance.ProcessId}/fd";
        var before = Directory.GetFiles(descriptors).Length;
        using var primary = await server.ConnectToPrimaryAsync(CancellationToken.None);
        for (var number = 0; number < 8; number++)
        {
            var database = $"dropped_{number}";
            var indexes = Enumerable.Range(0, 18).Select(field => new CreateIndexModel<BsonDocument>($"{{ f{field}: 1 }}"));
            await _customers.Database.Client.GetDatabase(database).GetCollection<BsonDocument>("things").Indexes
                .CreateManyAsync(indexes);
            await server.DroppedFiles.DropAsync(primary, database, CancellationToken.None);
        }

        await system.Topology.WaitForAsync(
            "the files are closed", _ => Task.FromResult(Directory.GetFiles(descriptors).Length), count => count < before + 60);
    }
}
