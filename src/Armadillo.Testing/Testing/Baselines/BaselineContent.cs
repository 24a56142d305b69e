using System.Collections.Immutable;

namespace Armadillo.Testing.Baselines;

/// <summary>What a baseline consists of, as far as that was declared.</summary>
/// <param name="OtherData">Identifies all data that no named work has written.</param>
/// <param name="Works">The names of the calls of <c>OnceAsync</c> whose data it has.</param>
internal sealed record BaselineContent(object OtherData, ImmutableSortedSet<string> Works)
{
    public static ImmutableSortedSet<string> NoWorks { get; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    public BaselineContent WithUnknownChange() => this with { OtherData = new object() };
}
