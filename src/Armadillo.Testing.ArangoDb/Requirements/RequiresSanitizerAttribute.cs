using Armadillo.Testing.ArangoDb.Requirements;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.ArangoDb;

/// <summary>The test needs a build with a sanitizer, as reported in its version details.</summary>
/// <param name="sanitizer"><c>asan</c> or <c>tsan</c>, the ones that arangod reports.</param>
public sealed class RequiresSanitizerAttribute(string sanitizer) : RequirementAttribute
{
    /// <summary>Name of the sanitizer.</summary>
    public string Sanitizer { get; } = sanitizer;

    /// <inheritdoc/>
    public override async Task<string?> FindSkipReasonAsync(RequirementContext context, CancellationToken cancellationToken) =>
        (await ServerBuild.GetAllAsync(context, this, cancellationToken).ConfigureAwait(false))
            .FirstOrDefault(b => !b.HasFeature(Sanitizer)) is { } build
            ? $"{build.ServerDescription} was not built with {Sanitizer}"
            : null;
}
