using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>
/// Says that an existing deployment is not reset. ArangoDB does not record who wrote a document, so it may belong to others.
/// </summary>
internal sealed class DeploymentBaseline(ArangoTopology arango, ArangoServer server) : ServerBaseline(arango.Topology, server.Instance)
{
    public override Task CaptureAsync(CancellationToken cancellationToken)
    {
        Warn($"{nameof(ArangoSpec.ResetData)} has no effect on an existing deployment, because others may be using it. "
            + $"Ask for a {nameof(TestDatabase)}, or let the library start the servers");
        return Task.CompletedTask;
    }

    public override Task<string?> TryResetAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    public override Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);
}
