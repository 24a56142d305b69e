namespace Armadillo.Testing;

/// <summary>
/// Gives tests exclusive access to their topology. On a test class, the attribute applies to all its tests. On any other type, it applies
/// to the test classes that ask for that type in their constructor.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Interface, Inherited = true)]
public sealed class ExclusiveAccessAttribute : Attribute;
