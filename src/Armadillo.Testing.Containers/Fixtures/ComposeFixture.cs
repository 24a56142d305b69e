namespace Armadillo.Testing.Containers;

/// <summary>A fixture that runs the services of a compose file.</summary>
/// <example>
/// <code>
/// public sealed class Shop() : ComposeFixture("compose.yaml");
/// </code>
/// </example>
/// <param name="file">The path of the file, absolute or relative to the directory of the test assembly or one above it.</param>
/// <param name="profiles">The profiles to enable. Default: none.</param>
public abstract class ComposeFixture(string file, params IReadOnlyList<string> profiles) : TopologyFixture<ComposeSpec>
{
    /// <summary>Gets the running service with the given name.</summary>
    public Instance this[string service] => Topology[service];

    /// <inheritdoc/>
    protected override ComposeSpec CreateSpec(IServiceProvider services) => new(file, profiles);
}
