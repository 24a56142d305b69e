using Armadillo.Testing.ArangoDb.Requirements;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

/// <summary>The test needs servers with replicated logs (replication version 2), which release builds of arangod 3.12 do not have.</summary>
public sealed class RequiresReplicatedLogsAttribute : RequirementAttribute
{
    /// <inheritdoc/>
    public override async Task<string?> FindSkipReasonAsync(RequirementContext context, CancellationToken cancellationToken) =>
        (await ServerBuild.GetAllAsync(context, this, cancellationToken).ConfigureAwait(false))
            .FirstOrDefault(b => !b.HasFeature("replication2-enabled")) is { } build
            ? $"{build.ServerDescription} {build.VersionText} has no replicated logs; use a build with them, or the emulator with ReplicationVersion = \"2\""
            : null;
}
