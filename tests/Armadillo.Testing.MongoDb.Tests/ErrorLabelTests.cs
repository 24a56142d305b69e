using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.RequestFailures;
using MongoDB.Bson;
using MongoDB.Driver;
using MongoDB.Driver.Core.Events;

namespace Armadillo.Testing.MongoDb.Tests;

/// <summary>Compares injected errors with those of the server's own failure points.</summary>
[Needs("mongod")]
[Slow]
[Collection(nameof(ObservedMongoDb))]
public sealed class ErrorLabelTests(MongoDbServer server)
{
    [Theory]
    [InlineData(10107, "insert", false, "RetryableWriteError")]
    [InlineData(24, "insert", false, "")]
    [InlineData(262, "insert", true, "TransientTransactionError")]
    [InlineData(262, "commitTransaction", true, "RetryableWriteError")]
    public async Task A_write_gets_the_labels_of_the_server(int code, string command, bool isInTransaction, string label)
    {
        var requests = command == "insert" ? Requests.Writing("orders") : Requests.Commit;

        var real = await ObserveAsync(() => server.FailCommandAsync(CommandFailure.Error(code, command).Once()), WriteAsync);

        Assert.Equal(real, await ObserveAsync(() => InjectAsync(requests, code), WriteAsync));
        Assert.StartsWith($"{command}: {label};", real, StringComparison.Ordinal);

        async Task WriteAsync(IMongoCollection<BsonDocument> orders)
        {
            using var session = await orders.Database.Client.StartSessionAsync();
            if (isInTransaction)
            {
                session.StartTransaction();
            }

            await orders.InsertOneAsync(session, []);
            await (isInTransaction ? session.CommitTransactionAsync() : Task.CompletedTask);
        }
    }

    [Fact]
    public async Task A_change_stream_resumes_as_after_the_real_error()
    {
        var failure = Fail.Enable("{ errorCode: 262, closeConnection: false }").Once();

        var real = await ObserveAsync(() => server.Instance.FailurePoints.SetAsync("failGetMoreAfterCursorCheckout", failure), WatchAsync);

        Assert.Equal(real, await ObserveAsync(() => InjectAsync(Requests.Matching(sent => sent.ContinuesCursor), 262), WatchAsync));
        Assert.Equal("getMore: ResumableChangeStreamError; ok; 1", real);

        static async Task WatchAsync(IMongoCollection<BsonDocument> orders)
        {
            using var changes = await orders.WatchAsync();
            await orders.InsertOneAsync([]);
            while (await changes.MoveNextAsync() && !changes.Current.Any())
            {
                // The first batch is empty.
            }
        }
    }

    private Task<ActiveFailurePoint> InjectAsync(Requests requests, int code) =>
        server.Instance.FailurePoints.SetAsync(requests, MongoDbErrors.Error(code, "refused").Once());

    /// <returns>The labels of the first error, the outcome, and the number of stored documents.</returns>
    private async Task<string> ObserveAsync(Func<Task<ActiveFailurePoint>> setAsync, Func<IMongoCollection<BsonDocument>, Task> actAsync)
    {
        string? first = null;
        var settings = MongoClientSettings.FromConnectionString(server.ConnectionString);
        settings.HeartbeatInterval = TimeSpan.FromMilliseconds(500);
        settings.ClusterConfigurator = cluster => cluster.Subscribe<CommandFailedEvent>(
            failed => first ??= $"{failed.CommandName}: {string.Join(' ', ((MongoException)failed.Failure).ErrorLabels)}");
        using var client = new MongoClient(settings);
        var orders = client.GetDatabase("test").GetCollection<BsonDocument>("orders");
        await orders.Database.DropCollectionAsync("orders");
        await orders.Database.CreateCollectionAsync("orders");
        await using var point = await setAsync();
        first = null;

        var error = await Record.ExceptionAsync(() => actAsync(orders));
        return $"{first}; {error?.GetType().Name ?? "ok"}; {await orders.CountDocumentsAsync("{}")}";
    }
}
