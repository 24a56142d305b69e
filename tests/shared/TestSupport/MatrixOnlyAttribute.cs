namespace Armadillo.TestSupport;

/// <summary>Marks a test, or a class of tests, that repeats another. It is discovered only with <c>./test.sh --matrix</c>.</summary>
/// <param name="repeats">The test of the default run that covers the same behaviour.</param>
[AttributeUsage(AttributeTargets.Method | AttributeTargets.Class)]
public sealed class MatrixOnlyAttribute(string repeats) : Attribute
{
    public string Repeats => repeats;
}
