using Armadillo.Testing.Kits;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Protocol;

/// <summary>Ends the writes of clients that are still running outside of transactions.</summary>
internal static class RunningWrites
{
    /// <summary>The server's own threads have no client.</summary>
    private const string Query = """
        { aggregate: 1, cursor: {}, pipeline: [
          { $currentOp: { allUsers: true } },
          { $match: { active: true, client: { $exists: true }, 'transaction.parameters.autocommit': { $ne: false }, $or: [
            { op: { $in: ['insert', 'update', 'remove'] } },
            { 'command.findAndModify': { $exists: true } },
            { 'command.bulkWrite': { $exists: true } },
            { 'command.aggregate': { $type: 'string' } }] } },
          { $project: { _id: 0, opid: 1, pipeline: '$command.pipeline' } }] }
        """;

    private static readonly TimeSpan _pollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Gives the writes that are running now time to end, and kills those that do not.</summary>
    /// <returns>How many were killed.</returns>
    public static async Task<int> SettleAsync(MongoConnection primary, TimeSpan gracePeriod, CancellationToken cancellationToken)
    {
        var deadline = Deadline.After(gracePeriod, TimeProvider.System);
        var running = await ListAsync(primary, cancellationToken).ConfigureAwait(false);
        var killed = new HashSet<BsonValue>();
        while (running.Count > 0)
        {
            foreach (var id in running.Where(id => deadline.HasPassed && killed.Add(id)))
            {
                await primary.RunAsync(MongoConnection.Admin, new() { { "killOp", 1 }, { "op", id } }, cancellationToken)
                    .ConfigureAwait(false);
            }

            await Task.Delay(_pollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            running.IntersectWith(await ListAsync(primary, cancellationToken).ConfigureAwait(false));
        }

        return killed.Count;
    }

    private static async Task<HashSet<BsonValue>> ListAsync(MongoConnection primary, CancellationToken cancellationToken)
    {
        var operations = await primary.ReadAsync(MongoConnection.Admin, BsonDocument.Parse(Query), cancellationToken).ConfigureAwait(false);
        return [.. operations.Where(Writes).Select(operation => operation["opid"])];
    }

    private static bool Writes(BsonDocument operation) => operation.GetValue("pipeline", null) is not BsonArray stages
        || stages.OfType<BsonDocument>().Any(stage => stage.Contains("$out") || stage.Contains("$merge"));
}
