using Armadillo.Testing.Conformance;
using MongoDB.Bson;
using MongoDB.Driver;
using Xunit.Abstractions;

namespace Armadillo.Testing.MongoDb.Tests;

public sealed class ResetTests(ITestOutputHelper output)
{
    private Task<Exception?>? _update;

    [Fact]
    [Needs("mongod")]
    [Slow]
    public async Task Every_kind_of_change_is_undone()
    {
        var suite = new ResetConformance<MongoDbServer>
        {
            Changes =
            [
                Fast("{ insert: 'products', documents: [{ name: 'p#' }] }"),
                Fast("{ update: 'products', updates: [{ q: { _id: 1 }, u: { $set: { price: # } } }] }"),
                Fast("{ update: 'products', updates: [{ q: { _id: 1 }, u: { $set: { price: 3.0 } } }] }"),
                Fast("{ delete: 'products', deletes: [{ q: { _id: 1 }, limit: 1 }] }"),
                Fast("{ delete: 'validated', deletes: [{ q: {}, limit: 0 }] }"),
                Fast("{ insert: 'new#', documents: [{}] }"),
                Fast("{ insert: 'other', documents: [{}] }", database: "elsewhere"),
                Fast("{ createIndexes: 'products', indexes: [{ key: { f#: 1 }, name: 'i#' }] }"),
                Fast("{ create: 'view#', viewOn: 'products' }"),
                Fast("{ configureFailPoint: 'failCommand', mode: 'alwaysOn', data: { failCommands: ['count'], errorCode: 1 } }", "admin"),
                new("an open transaction", LeaveTransactionAsync) { IsFast = true, MayLeaveNoTrace = true },
                new("a running update", LeaveUpdateAsync) { IsFast = true, MayLeaveNoTrace = true },
                Slow("{ drop: 'products' }"),
                Slow("{ collMod: 'validated', validationLevel: 'off' }"),
                Slow("{ dropIndexes: 'products', index: '*' }"),
                Slow("{ insert: 'capped', documents: [{}] }"),
                Slow("{ insert: 'series', documents: [{ time: ISODate('2020-01-01T00:00:00Z'), n: # }] }"),
                Slow("{ createUser: 'u#', pwd: 'secret', roles: [] }"),
                Slow("{ setDefaultRWConcern: 1, defaultReadConcern: { level: 'majority' } }", "admin"),
                Slow("{ setParameter: 1, notablescan: false, cursorTimeoutMillis: 100# }", "admin"),
                Slow("{ fsync: 1, lock: true }", "admin"),
            ],
            Rounds = 0,
            Log = output.WriteLine,
        };

        await suite.RunAsync<Seeded>();

        Assert.Contains("interrupted", (await _update!)?.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Needs("mongod")]
    public Task Changes_are_undone_together_and_after_faults() => new ResetConformance<MongoDbServer>
    {
        Changes =
        [
            Fast("{ insert: 'products', documents: [{ name: 'p#' }] }"),
            Fast("{ update: 'products', updates: [{ q: {}, u: { $set: { price: # } } }] }"),
            Fast("{ insert: 'new#', documents: [{}] }"),
        ],
        Rounds = 6,
        FaultShare = 0.5,
        CrashDuringReset = true,
        Log = output.WriteLine,
    }.RunAsync<Seeded>();

    [Fact]
    [Needs("oldest-mongodb")]
    [MatrixOnly(nameof(Every_kind_of_change_is_undone))]
    [Slow]
    public Task The_oldest_server_version_is_reset() => new ResetConformance<MongoDbServer>
    {
        Changes =
        [
            Fast("{ update: 'products', updates: [{ q: {}, u: { $set: { price: # } } }] }"),
            Fast("{ insert: 'new#', documents: [{}] }"),
            Fast("{ configureFailPoint: 'failCommand', mode: 'alwaysOn', data: { failCommands: ['count'], errorCode: 1 } }", "admin"),
            new("an open transaction", LeaveTransactionAsync) { IsFast = true, MayLeaveNoTrace = true },
            Slow("{ drop: 'products' }"),
        ],
        Rounds = 0,
        Log = output.WriteLine,
    }.RunAsync<OldestSeeded>();

    private static StateChange<MongoDbServer> Fast(string command, string database = "test") =>
        Slow(command, database) with { IsFast = true };

    /// <summary>The # in the command stands for a random number.</summary>
    private static StateChange<MongoDbServer> Slow(string command, string database = "test") =>
        new(command, (server, random, token) => RunAsync(server, database, command.Replace("#", $"{random.Next(10, 1_000_000)}"), token));

    private static Task<BsonDocument> RunAsync(MongoDbServer server, string database, string command, CancellationToken token) =>
        Connect(server).GetDatabase(database).RunCommandAsync<BsonDocument>(BsonDocument.Parse(command), cancellationToken: token);

    /// <summary>A pool for each process, because the driver does not retry a command on a connection that a restart has broken.</summary>
    private static MongoClient Connect(MongoDbServer server) => new($"{server.ConnectionString}&appName={server.Instance.ProcessId}");

    private static async Task LeaveTransactionAsync(MongoDbServer server, Random random, CancellationToken token)
    {
        var client = Connect(server);
        var session = await client.StartSessionAsync(cancellationToken: token);
        session.StartTransaction();
        await client.GetDatabase("test").GetCollection<BsonDocument>("products")
            .InsertOneAsync(session, new("name", random.Next()), cancellationToken: token);
    }

    private async Task LeaveUpdateAsync(MongoDbServer server, Random random, CancellationToken token)
    {
        const string Update = "{ update: 'products', updates: [{ q: { $where: 'sleep(60000) || true' }, u: { $set: { late: true } } }] }";
        _update = Record.ExceptionAsync(() => RunAsync(server, "test", Update, CancellationToken.None));
        while (!_update.IsCompleted && await CountUpdatesAsync() == 0)
        {
            await Task.Yield();
        }

        async Task<int> CountUpdatesAsync() =>
            (await RunAsync(server, "admin", "{ currentOp: 1, op: 'update', ns: 'test.products' }", token))["inprog"].AsBsonArray.Count;
    }

    private sealed class OldestSeeded : Seeded
    {
        protected override MongoDbSpec Configure(MongoDbSpec spec) => spec with { Executable = Prerequisites.OldestMongoDbServer };
    }

    private class Seeded : MongoDbFixture
    {
        protected override async Task OnStartedAsync(CancellationToken cancellationToken)
        {
            string[] commands =
            [
                "{ insert: 'products', documents: [{ _id: 1, name: 'tea', price: 3 }, { _id: { a: 1 }, name: 'jam', n: NumberLong(1) }] }",
                "{ createIndexes: 'products', indexes: [{ key: { name: 1 }, name: 'name', unique: true }] }",
                "{ insert: 'validated', documents: [{ older: 'than its validator' }] }",
                "{ collMod: 'validated', validator: { required: { $exists: true } } }",
                "{ create: 'capped', capped: true, size: 4096 }",
                "{ create: 'series', timeseries: { timeField: 'time' } }",
                "{ create: 'cheap', viewOn: 'products', pipeline: [{ $match: { price: 3 } }] }",
            ];
            foreach (var command in commands)
            {
                await RunAsync(Server, "test", command, cancellationToken);
            }
        }
    }
}
