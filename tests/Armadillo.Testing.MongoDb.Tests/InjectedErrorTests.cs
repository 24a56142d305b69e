using System.Text.RegularExpressions;
using Armadillo.Testing.RequestFailures;
using MongoDB.Bson;
using MongoDB.Driver;

namespace Armadillo.Testing.MongoDb.Tests;

/// <summary>Provokes each error and then injects it. The exception, the connection, the transaction and the data are the same.</summary>
[Needs("mongod")]
[Slow]
[Collection(nameof(ObservedMongoDb))]
public sealed class InjectedErrorTests(TestMongoDb database) : IAsyncLifetime, IDisposable
{
    private const string Rival = "{ _id: 7, code: 'taken', isRival: true }";
    private const string TakeCode = "{ $set: { code: 'taken' } }";
    private const string Pay = "{ $set: { isPaid: true } }";

    private readonly MongoClient _client = Connect(database);

    private IMongoCollection<BsonDocument> Orders => _client.GetDatabase(database.Name).GetCollection<BsonDocument>("orders");

    public async Task InitializeAsync()
    {
        await Orders.Indexes.CreateOneAsync(new CreateIndexModel<BsonDocument>("{ code: 1 }", new() { Unique = true, Sparse = true }));
        await SeedAsync();
    }

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _client.Dispose();

    [Theory]
    [InlineData("insert", false, "MongoWriteException")]
    [InlineData("insert", true, "MongoWriteException")]
    [InlineData("long insert", false, "MongoWriteException")]
    [InlineData("upsert", false, "MongoWriteException")]
    public async Task A_duplicate_id_is_a_write_error(string write, bool isInTransaction, string exception)
    {
        var points = database.FailurePoints;
        var real = await ProvokeDuplicateAsync(write, isInTransaction);

        await points.SetAsync(Requests.Writing("orders"), MongoDbErrors.DuplicateKey());

        Assert.StartsWith(exception, real, StringComparison.Ordinal);
        Assert.Equal(real, await ObserveAsync(write, isInTransaction));
    }

    [Theory]
    [InlineData("ordered inserts")]
    [InlineData("unordered inserts")]
    [InlineData("update")]
    [InlineData("ordered updates")]
    [InlineData("unordered updates")]
    [InlineData("findAndModify")]
    public async Task A_duplicate_key_fails_only_the_selected_writes_or_their_transaction(string write)
    {
        string[] real = [await ProvokeDuplicateAsync(write, true), await ProvokeDuplicateAsync(write, false)];

        await database.FailurePoints.SetAsync(Requests.Containing("taken"), MongoDbErrors.DuplicateKey("code_1", documentIndex: 1));

        Assert.Contains("commit: MongoCommandException 251", real[0], StringComparison.Ordinal);
        Assert.Equal(real[0], await ObserveAsync(write, isInTransaction: true));
        Assert.Equal(real[1], await ObserveAsync(write, isInTransaction: false));
    }

    [Theory]
    [InlineData("insert")]
    [InlineData("unordered updates")]
    [InlineData("findAndModify")]
    [InlineData("delete")]
    public async Task A_write_conflict_aborts_the_transaction(string write)
    {
        var points = database.FailurePoints;
        using var rival = await _client.StartSessionAsync();
        rival.StartTransaction();
        await WriteAsync(rival, write == "insert" ? write : "delete");
        var real = await ObserveAsync(write, isInTransaction: true);
        await rival.AbortTransactionAsync();

        await points.SetAsync(Requests.Writing("orders"), MongoDbErrors.WriteConflict.Once());

        Assert.StartsWith("MongoCommandException 112 WriteConflict TransientTransactionError", real, StringComparison.Ordinal);
        Assert.Equal(real, await ObserveAsync(write, isInTransaction: true));
    }

    [Fact]
    public async Task The_driver_repeats_a_transaction_after_a_write_conflict()
    {
        await database.FailurePoints.SetAsync(Requests.Writing("orders"), MongoDbErrors.WriteConflict.AfterSkipping(1).Once());
        using var session = await _client.StartSessionAsync();
        var attempts = 0;

        await session.WithTransactionAsync(async (_, _) =>
        {
            attempts++;
            await WriteAsync(session, "insert");
            await WriteAsync(session, "update");
            return true;
        });

        Assert.Equal((2, 4), (attempts, await Orders.CountDocumentsAsync("{}")));
    }

    [Fact]
    public async Task Commands_that_cannot_have_the_error_pass()
    {
        var conflict = await database.FailurePoints.SetAsync(Requests.Any, MongoDbErrors.WriteConflict.AllowNoEffect());
        var duplicate = await database.FailurePoints.SetAsync(Requests.Any, MongoDbErrors.DuplicateKey().AllowNoEffect());

        Assert.StartsWith("ok", await ObserveAsync("update", isInTransaction: false), StringComparison.Ordinal);
        Assert.StartsWith("ok", await ObserveAsync("delete", isInTransaction: false), StringComparison.Ordinal);

        // The order is gone, so this changes nothing.
        Assert.StartsWith("ok; commit: ok", await ObserveAsync("update", isInTransaction: true), StringComparison.Ordinal);
        Assert.Equal((0, 0), (await conflict.CountHitsAsync(), await duplicate.CountHitsAsync()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Any_other_error_fails_the_whole_command(bool isAtCommit)
    {
        var requests = isAtCommit ? Requests.Commit : Requests.Writing("orders");
        await database.FailurePoints.SetAsync(requests, MongoDbErrors.Error(24, "no lock", "TransientTransactionError").Once());

        var outcome = await ObserveAsync("insert", isInTransaction: isAtCommit);

        Assert.Contains("MongoCommandException 24  TransientTransactionError", outcome, StringComparison.Ordinal);
        Assert.StartsWith("ok; commit: ok", await ObserveAsync("insert", isInTransaction: true), StringComparison.Ordinal);
    }

    private static MongoClient Connect(TestMongoDb database)
    {
        var settings = MongoClientSettings.FromConnectionString(database.ConnectionString);
        settings.MaxConnectionPoolSize = 1;
        return new MongoClient(settings);
    }

    private static string Describe(Exception? failure) => failure switch
    {
        null => "ok",
        MongoWriteException e => $"MongoWriteException {e.WriteError.Category} {FindKey(e.WriteError.Message)}",
        MongoBulkWriteException<BsonDocument> e =>
            $"{string.Join(", ", e.WriteErrors.Select(error => $"{error.Index} {error.Category} {FindKey(error.Message)}"))}, "
            + $"{e.Result.InsertedCount} inserted, {e.Result.ModifiedCount} modified, {e.UnprocessedRequests.Count} left",
        MongoCommandException e => $"{e.GetType().Name} {e.Code} {e.CodeName} {string.Join(' ', e.ErrorLabels)} "
            + $"{FindKey(e.ErrorMessage)} {e.Result.GetValue("keyPattern", "")} {e.Result.GetValue("keyValue", "")}",
        _ => failure.ToString(),
    };

    /// <summary>What comes before it differs between the versions of the server.</summary>
    private static string FindKey(string message) => Regex.Match(message, "E11000.*").Value;

    private async Task SeedAsync()
    {
        await Orders.DeleteManyAsync("{}");
        await Orders.InsertManyAsync([new("_id", 1), new("_id", 2), new("_id", 3)]);
    }

    private async Task<string> ProvokeDuplicateAsync(string write, bool isInTransaction)
    {
        await Orders.InsertOneAsync(BsonDocument.Parse(Rival));
        var outcome = await ObserveAsync(write, isInTransaction);
        Assert.Contains("E11000", outcome, StringComparison.Ordinal);
        await SeedAsync();
        return outcome;
    }

    private async Task<string> ObserveAsync(string write, bool isInTransaction)
    {
        var connection = await ReadConnectionIdAsync();
        using var session = await _client.StartSessionAsync();
        if (isInTransaction)
        {
            session.StartTransaction();
        }

        var outcome = Describe(await Record.ExceptionAsync(() => WriteAsync(session, write)));
        if (isInTransaction)
        {
            outcome += $"; commit: {Describe(await Record.ExceptionAsync(() => session.CommitTransactionAsync()))}";
        }

        Assert.Equal(connection, await ReadConnectionIdAsync());
        return $"{outcome}; {(await Orders.Find("{ isRival: null }").Sort("{ _id: 1 }").ToListAsync()).ToJson()}";
    }

    private async Task<BsonValue> ReadConnectionIdAsync() =>
        (await Orders.Database.RunCommandAsync<BsonDocument>("{ hello: 1 }"))["connectionId"];

    private Task WriteAsync(IClientSessionHandle session, string write)
    {
        var isOrdered = write.StartsWith("ordered", StringComparison.Ordinal);
        BsonDocument[] documents = [new("_id", 4), BsonDocument.Parse("{ _id: 5, code: 'taken' }"), new("_id", 6)];
        UpdateOneModel<BsonDocument>[] updates =
            [new("{ _id: 1 }", Pay), new("{ _id: 2 }", TakeCode), new("{ _id: 3 }", Pay), new("{ _id: 2 }", TakeCode)];
        return write switch
        {
            "insert" => Orders.InsertOneAsync(session, new("_id", 7)),
            "long insert" => Orders.InsertOneAsync(session, new() { { "_id", 7 }, { "note", new string('x', 200_000) } }),
            "upsert" => Orders.UpdateOneAsync(session, "{ _id: 7, version: 1 }", Pay, new() { IsUpsert = true }),
            "update" => Orders.UpdateOneAsync(session, "{ _id: 2 }", TakeCode),
            "delete" => Orders.DeleteOneAsync(session, "{ _id: 2 }"),
            "findAndModify" => Orders.FindOneAndUpdateAsync<BsonDocument>(session, "{ _id: 2 }", TakeCode),
            "ordered inserts" or "unordered inserts" => Orders.InsertManyAsync(session, documents, new() { IsOrdered = isOrdered }),
            _ => Orders.BulkWriteAsync(session, updates, new() { IsOrdered = isOrdered }),
        };
    }
}
