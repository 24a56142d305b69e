using Armadillo.Testing.ArangoDb.Requirements;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

/// <summary>The test needs a server version.</summary>
/// <param name="atLeast">Lowest version, for example <c>3.12.4</c>.</param>
public sealed class RequiresVersionAttribute(string atLeast) : RequirementAttribute
{
    /// <summary>The lowest version on which the test runs.</summary>
    public string AtLeast { get; } = atLeast;

    /// <summary>First version for which the test is skipped. Default: none.</summary>
    public string? Below { get; init; }

    /// <inheritdoc/>
    public override async Task<string?> FindSkipReasonAsync(RequirementContext context, CancellationToken cancellationToken)
    {
        foreach (var build in await ServerBuild.GetAllAsync(context, this, cancellationToken).ConfigureAwait(false))
        {
            if (build.Version < ServerBuild.ParseVersion(AtLeast))
            {
                return $"{build.ServerDescription} has version {build.VersionText}, the test needs {AtLeast} or later";
            }

            if (Below is not null && build.Version >= ServerBuild.ParseVersion(Below))
            {
                return $"{build.ServerDescription} has version {build.VersionText}, the test needs one below {Below}";
            }
        }

        return null;
    }
}
