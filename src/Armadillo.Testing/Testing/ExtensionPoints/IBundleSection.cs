using Armadillo.Testing.Kits;

namespace Armadillo.Testing;

/// <summary>
/// Adds a text to the failure bundle of each failed test, for example what the test changed on the servers. Kits and fixtures register it in the
/// container.
/// </summary>
public interface IBundleSection
{
    /// <summary>Heading, also the name of its file.</summary>
    string Title { get; }

    /// <summary>Writes the text.</summary>
    /// <param name="test">The failed test.</param>
    /// <param name="cancellationToken">Cancelled after five seconds.</param>
    /// <returns>The text; <see langword="null"/> when there is nothing to say.</returns>
    Task<string?> DescribeAsync(TestIdentity test, CancellationToken cancellationToken);
}
