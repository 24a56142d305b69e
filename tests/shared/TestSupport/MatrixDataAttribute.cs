using System.Reflection;
using Xunit.Sdk;

namespace Armadillo.TestSupport;

/// <summary>
/// A slow row of a theory that repeats what another row covers, with other values. It runs only with <c>./test.sh --matrix</c>.
/// </summary>
/// <param name="values">The arguments of the row.</param>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class MatrixDataAttribute(params object?[] values) : DataAttribute
{
    /// <summary>Whether this run includes such rows.</summary>
    public static bool IsRequested => Environment.GetEnvironmentVariable("TEST_MATRIX") is { Length: > 0 };

    public IReadOnlyList<object?> Values => values;

    public override IEnumerable<object?[]> GetData(MethodInfo testMethod) => IsRequested ? [values] : [];
}
