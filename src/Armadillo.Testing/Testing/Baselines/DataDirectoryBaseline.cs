using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Baselines;

/// <summary>The baseline of a server that no kit understands: its data directory. There is no fast path.</summary>
/// <remarks>Unlike those of kits, its methods are called while the server is stopped.</remarks>
internal sealed class DataDirectoryBaseline(Topology topology, Instance instance) : ServerBaseline(topology, instance)
{
    public override Task CaptureAsync(CancellationToken cancellationToken) => SaveDataDirectoryAsync([], cancellationToken);

    public override Task<string?> TryResetAsync(CancellationToken cancellationToken) =>
        Task.FromResult<string?>($"its data directory is restored after each test ({nameof(InstanceSpec.ResetDataDirectory)})");

    /// <summary>A running server changes its files without changing its state, so there is nothing to compare.</summary>
    public override Task<IReadOnlyList<string>> DumpAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>>([]);
}
