using System.Reflection;
using Xunit.v3;

namespace Armadillo.Testing.XunitV3.Framework;

/// <summary>The test frameworks that further attributes of an assembly name. xUnit itself uses only the first attribute.</summary>
internal static class OtherFrameworks
{
    /// <summary>Known by name, because the build for version 4 does not contain it.</summary>
    private const string AdapterAttribute = "ArmadilloTestFrameworkAttribute";

    public static IEnumerable<Type> Find(Assembly? assembly) => (assembly?.GetCustomAttributes() ?? []).OfType<ITestFrameworkAttribute>()
        .Where(attribute => attribute.GetType().Name != AdapterAttribute).Select(attribute => attribute.FrameworkType);

    /// <exception cref="InvalidOperationException">One of them is not the wrapped one; the message contains the missing line.</exception>
    public static void ThrowIfDisplaced(Assembly assembly, Type wrapped)
    {
        if (Find(assembly).FirstOrDefault(other => !wrapped.IsAssignableTo(other)) is { } displaced)
        {
            throw new InvalidOperationException(
                $"An assembly attribute names the test framework {displaced}, which does not run, because {wrapped} does. "
                + $"Remove that attribute, or write [assembly: ArmadilloTestFramework(Inner = typeof({displaced}))].");
        }
    }
}
