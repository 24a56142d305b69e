namespace Armadillo.Testing;

/// <summary>
/// Lets a test class hand its <c>WebFixture</c> to the next class, with the running application and whatever that remembers. Parallel
/// classes still get an instance each, up to <see cref="TestOptions.PoolSize"/>.
/// </summary>
/// <remarks>
/// The library creates the instances, so ask for the fixture in the constructor, and leave out <c>IClassFixture</c>. With MSTest and
/// TUnit, all classes use one instance.
/// </remarks>
[AttributeUsage(AttributeTargets.Class)]
public sealed class ReuseApplicationAttribute : Attribute;
