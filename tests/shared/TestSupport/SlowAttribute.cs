namespace Armadillo.TestSupport;

/// <summary>Leaves a test that takes several seconds, or a class of them, out of the basic tier and of <c>./test.sh --quick</c>.</summary>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Class)]
public sealed class SlowAttribute : Attribute;
