using System.Collections.Concurrent;
using Armadillo.Testing.FailurePoints;

namespace Armadillo.Testing.ArangoDb.FailurePoints;

/// <summary>Offers the failure points of one server through <see cref="Instance.FailurePoints"/>.</summary>
internal sealed class ServerFailurePoints(ArangoServer server, Func<IFailurePoints> getPoints) : IServerFailurePoints
{
    private readonly ConcurrentDictionary<string, FailurePoint> _points = [];

    public async Task SetAsync(string name, ServerFailMode mode, CancellationToken cancellationToken)
    {
        var refused = mode.Times is not null ? $"{nameof(Fail.Once)} and {nameof(Fail.Times)}"
            : mode.Skips is not null ? nameof(Fail.AfterSkipping)
            : mode.Probability is not null ? nameof(Fail.WithProbability)
            : mode.Data is not null ? "data"
            : null;
        var point = refused is null
            ? await getPoints().SetAsync(ServerSelection.Of([server]), name, cancellationToken).ConfigureAwait(false)
            : throw new NotSupportedException($"{server.Name} does not support {refused}: a failure point of ArangoDB is on or off.");
        point.IsHandleOfCore = true;
        _points[name] = point;
    }

    public Task ClearAsync(string name, CancellationToken cancellationToken) =>
        _points.TryRemove(name, out var point) ? point.ClearAsync(cancellationToken) : Task.CompletedTask;

    public Task<int?> CountHitsAsync(string name, CancellationToken cancellationToken) => Task.FromResult<int?>(null);
}
