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
    public IReadOnlyList<object?> Values => values;

    public override IEnumerable<object?[]> GetData(MethodInfo testMethod) => Matrix.IsRequested ? [values] : [];
}
