using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.Baselines;

/// <summary>What one member has besides data: parameters, failure points, the configuration of the set, and locks.</summary>
internal sealed class MemberState(Dictionary<string, BsonValue> values)
{
    private const string FailurePointPrefix = "failpoint.";

    public IEnumerable<string> Lines => values.Select(value => $"{value.Key}: {value.Value}");

    private Dictionary<string, BsonValue> Values => values;

    public static async Task<MemberState> ReadAsync(MongoConnection member, CancellationToken cancellationToken)
    {
        var values = new Dictionary<string, BsonValue>();
        foreach (var parameter in await RunAsync(new("getParameter", "*")).ConfigureAwait(false))
        {
            if (!parameter.Name.StartsWith(FailurePointPrefix, StringComparison.Ordinal))
            {
                values[parameter.Name] = parameter.Value;
            }
            else if (parameter.Value["mode"].ToInt32() != 0)
            {
                values[parameter.Name] = parameter.Value["data"];
            }
        }

        // The server adjusts the limits of concurrent transactions by itself.
        foreach (var name in values.Keys.Where(name => name is "operationTime" or "$clusterTime" || IsConcurrencyLimit(name)).ToList())
        {
            values.Remove(name);
        }

        var configuration = (await RunAsync(new("replSetGetConfig", 1)).ConfigureAwait(false))["config"].AsBsonDocument;
        configuration.Remove("term");
        values["the configuration of the replica set"] = configuration;
        var profile = await RunAsync(new("profile", -1)).ConfigureAwait(false);
        values["the settings of the profiler"] = new BsonArray { profile["slowms"], profile["sampleRate"] };
        var operations = await RunAsync(new() { { "currentOp", 1 }, { "op", "none of them" } }).ConfigureAwait(false);
        values["the lock of fsync"] = operations.GetValue("fsyncLock", false);
        return new MemberState(values);

        Task<BsonDocument> RunAsync(BsonDocument command) => member.RunAsync(MongoConnection.Admin, command, cancellationToken);
    }

    /// <summary>Turns off the failure points that a test has set with its own commands.</summary>
    /// <returns>What else differs; null when nothing does.</returns>
    public async Task<string?> RestoreAsync(MongoConnection member, CancellationToken cancellationToken)
    {
        var current = (await ReadAsync(member, cancellationToken).ConfigureAwait(false)).Values;
        var points = current.Keys.Except(values.Keys).Where(name => name.StartsWith(FailurePointPrefix, StringComparison.Ordinal)).ToList();
        foreach (var point in points)
        {
            var command = new BsonDocument { { "configureFailPoint", point[FailurePointPrefix.Length..] }, { "mode", "off" } };
            await member.RunAsync(MongoConnection.Admin, command, cancellationToken).ConfigureAwait(false);
            current.Remove(point);
        }

        return values.Keys.Union(current.Keys).Where(name => !Equals(values.GetValueOrDefault(name), current.GetValueOrDefault(name)))
            .Select(name => $"the test changed {name} on {member.Name}").FirstOrDefault();
    }

    private static bool IsConcurrencyLimit(string name) =>
        name.Contains("Concurrent", StringComparison.Ordinal) && name.EndsWith("Transactions", StringComparison.Ordinal);
}
