namespace Armadillo.Testing;

/// <summary>
/// On the type of a constructor parameter: a test class that asks for it can disturb servers, and has the topology to itself. On a test class:
/// it has the topology to itself whatever it asks for.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Interface, Inherited = true)]
public sealed class ExclusiveAccessAttribute : Attribute;
