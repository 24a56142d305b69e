using System.Collections.Concurrent;
using Armadillo.Testing.FailurePoints;
using Armadillo.Testing.Kits;
using Armadillo.Testing.MongoDb.Protocol;
using MongoDB.Bson;

namespace Armadillo.Testing.MongoDb.FailurePoints;

/// <summary>The failure points of one member, through <c>configureFailPoint</c>.</summary>
internal sealed class MemberFailurePoints(IInstanceInfo member) : IServerFailurePoints
{
    /// <summary>The server counts since its start.</summary>
    private readonly ConcurrentDictionary<string, long> _earlierHits = [];

    public async Task SetAsync(string name, ServerFailMode mode, CancellationToken cancellationToken)
    {
        var data = BsonDocument.TryParse(mode.Data ?? "{}", out var parsed)
            ? parsed
            : throw new ArgumentException($"The data of the failure point '{name}' is not a JSON document: {mode.Data}", nameof(mode));
        var command = new BsonDocument { { "configureFailPoint", name }, { "mode", Translate(mode) }, { "data", data } };
        _earlierHits[name] = (await MongoConnection.RunAsync(member, command, cancellationToken).ConfigureAwait(false))["count"].ToInt64();
    }

    public Task ClearAsync(string name, CancellationToken cancellationToken) =>
        MongoConnection.RunWithoutLoginAsync(member, new() { { "configureFailPoint", name }, { "mode", "off" } }, cancellationToken);

    public async Task<int?> CountHitsAsync(string name, CancellationToken cancellationToken)
    {
        var parameter = $"failpoint.{name}";
        var response = await MongoConnection.RunAsync(member, new() { { "getParameter", 1 }, { parameter, 1 } }, cancellationToken)
            .ConfigureAwait(false);
        return int.CreateSaturating(response[parameter]["timesEntered"].ToInt64() - _earlierHits[name]);
    }

    private BsonValue Translate(ServerFailMode mode) => (mode.Times, mode.Skips, mode.Probability) switch
    {
        (null, null, null) => "alwaysOn",
        ({ } times, null, null) => new BsonDocument("times", times),
        (null, { } skips, null) => new BsonDocument("skip", skips),
        (null, null, { } probability) => new BsonDocument("activationProbability", probability),
        _ => throw new NotSupportedException($"{member.Name} supports only one of {nameof(Fail.Times)}, {nameof(Fail.AfterSkipping)} "
            + $"and {nameof(Fail.WithProbability)} for a failure point."),
    };
}
