using Armadillo.Testing.ArangoDb.Requirements;
using Armadillo.Testing.Kits;
using Microsoft.Extensions.DependencyInjection;

namespace Armadillo.Testing.ArangoDb;

/// <summary>The test needs servers with failure points, a build made with <c>USE_FAILURE_TESTS</c>.</summary>
public sealed class RequiresFailurePointsAttribute : RequirementAttribute
{
    /// <inheritdoc/>
    public override bool IsCheckedBeforeSetUp => true;

    /// <inheritdoc/>
    public override async Task<string?> FindSkipReasonAsync(RequirementContext context, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(context);
        if (RequiredServers.Find(context, this).Count == 0)
        {
            return null;
        }

        foreach (var (topology, services) in context.Topologies.Zip(context.Services))
        {
            if (services.GetService<IFailurePoints>() is { } failurePoints && !await failurePoints.AreAvailableAsync(cancellationToken).ConfigureAwait(false))
            {
                return $"topology '{topology.Name}' runs {topology.ServerDescription}, a build without failure points{(topology.ServerDescription.Contains("emulator", StringComparison.Ordinal) ? "; enable them with ARMADILLO_ARANGODB__OPTIONS=emulator.failure-tests=true" : "")}";
            }
        }

        return null;
    }
}
