using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb.Baselines;

/// <summary>
/// Says that an existing agency is not reset. It does not record who wrote a key, so that may belong to others.
/// </summary>
internal sealed class DeploymentBaseline(ArangoTopology arango, ArangoServer server) : ServerBaseline(arango.Topology, server.Instance)
{
    public override bool CanRepeatFastPath => true;

    public override Task CaptureAsync(CancellationToken cancellationToken)
    {
        Warn($"{nameof(ArangoSpec.ResetData)} has no effect on an existing agency, because others may be using it. "
            + "Let the library start the servers");
        return Task.CompletedTask;
    }

    public override Task<string?> TryResetAsync(CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    public override Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);
}
