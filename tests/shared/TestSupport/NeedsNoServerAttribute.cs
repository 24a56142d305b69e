namespace Armadillo.TestSupport;

/// <summary>Exempts a test of pure logic, or a class of them, from what its project needs.</summary>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Class)]
public sealed class NeedsNoServerAttribute : Attribute;
