using Xunit.Abstractions;

[assembly: TestCollectionOrderer("Examples.ClassOrder", "Armadillo.Testing.Examples.Tests")]

namespace Examples;

/// <summary>Begins with the longest class, and keeps the classes of a file together, so that no server runs unused for long.</summary>
public sealed class ClassOrder : ITestCollectionOrderer
{
    public IEnumerable<ITestCollection> OrderTestCollections(IEnumerable<ITestCollection> testCollections) => testCollections
        .OrderByDescending(collection => collection.DisplayName.EndsWith(nameof(Fixes.FixTests), StringComparison.Ordinal))
        .ThenBy(collection => collection.DisplayName, StringComparer.Ordinal);
}
