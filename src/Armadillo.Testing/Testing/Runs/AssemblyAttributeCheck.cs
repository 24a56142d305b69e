using System.Reflection;
using Armadillo.Testing.Kits;

namespace Armadillo.Testing.Runs;

/// <summary>
/// Throws for settings that have no effect without the adapter's assembly attribute: then nothing reports when a test
/// begins or ends.
/// </summary>
internal static class AssemblyAttributeCheck
{
    private const string AdapterAttribute = "ArmadilloTestFrameworkAttribute";

    private const string NoEffect = $"has no effect, because {NoAdapter}";

    private const string NoAdapter =
        "the test framework does not tell this library about its tests. "
        + "Add the assembly attribute to the test project: [assembly: ArmadilloTestFramework] for xUnit (package Armadillo.Testing.Xunit "
        + "or .XunitV3), [assembly: ArmadilloTests] for NUnit and TUnit (package Armadillo.Testing.NUnit or .TUnit). "
        + "For MSTest, use [TopologyTests] instead of [TestClass] (package Armadillo.Testing.MSTest).";

    /// <summary>Returns the assemblies that use this library; a fixture of a kit does not say which of them has the tests.</summary>
    public static IEnumerable<Assembly> FindTestAssemblies()
    {
        var library = typeof(AssemblyAttributeCheck).Assembly.GetName().Name;
        return AppDomain.CurrentDomain.GetAssemblies().Where(assembly => !assembly.IsDynamic && assembly.GetReferencedAssemblies().Any(name => name.Name == library));
    }

    /// <summary>
    /// Returns whether an assembly uses the adapter of MSTest or TUnit, whose run begins after the assembly's own set-up.
    /// </summary>
    public static bool HasLateRun(Assembly assembly) => Array.Exists(
        assembly.GetReferencedAssemblies(), name => name.Name is "Armadillo.Testing.MSTest" or "Armadillo.Testing.TUnit");

    /// <exception cref="InvalidOperationException">No assembly has an adapter; the message contains the missing line.</exception>
    public static void ThrowIfWithoutAdapter(List<Assembly> assemblies, string declaration)
    {
        if (!assemblies.Exists(HasAdapter))
        {
            throw new InvalidOperationException($"{declaration} {NoEffect}");
        }
    }

    /// <summary>Of two attributes that name a test framework, xUnit uses only the first.</summary>
    /// <exception cref="InvalidOperationException">The adapter is displaced; the message contains the missing line.</exception>
    public static void ThrowIfAttributeDisplaced(IEnumerable<Assembly> assemblies)
    {
        foreach (var assembly in assemblies)
        {
            var attributes = assembly.GetCustomAttributesData()
                .Where(attribute => attribute.AttributeType.GetInterfaces().Any(type => type.Name == "ITestFrameworkAttribute")).ToList();
            if (attributes is [var first, .. var rest] && rest.Exists(other => other.AttributeType.Name == AdapterAttribute))
            {
                throw new InvalidOperationException(
                    $"[assembly: ArmadilloTestFramework] has no effect in {assembly.GetName().Name}, because xUnit uses {first} instead. "
                    + "Replace both attributes with [assembly: ArmadilloTestFramework(Inner = typeof(TheOtherFramework))].");
            }
        }
    }

    /// <exception cref="InvalidOperationException">A requirement or an option has no effect; the message contains the missing line.</exception>
    public static void ThrowIfAttributeRequired(IEnumerable<Assembly> assemblies, TestOptions options)
    {
        if (assemblies.Select(FindRequirement).FirstOrDefault(found => found is not null) is { } requirement)
        {
            throw new InvalidOperationException($"{requirement} {NoEffect}");
        }

        if (options.Sharing != TopologySharing.Fixture)
        {
            throw new InvalidOperationException(
                $"The option {nameof(TestOptions.Sharing)} is {options.Sharing}, which {NoEffect}");
        }
    }

    /// <summary>
    /// Describes an option without effect that may be meant for other projects, because developers set it in their shell; null when there
    /// is none.
    /// </summary>
    public static string? DescribeIneffectiveOption(TestOptions options) =>
        options is { KeepWarm.Ticks: > 0, IsCi: false } ? $"Tests:{nameof(TestOptions.KeepWarm)} {NoEffect}" : null;

    /// <summary>Says that a failure point outlasts its test; null when an adapter clears it.</summary>
    public static string? DescribeLastingFailurePoint() => FindTestAssemblies().Any(HasAdapter)
        ? null
        : $"a failure point reaches the next test unless you dispose it or call ResetAsync, because {NoAdapter}";

    private static bool HasAdapter(Assembly assembly) => HasLateRun(assembly)
        || assembly.GetCustomAttributesData().Any(data => data.AttributeType.Name is AdapterAttribute or "ArmadilloTestsAttribute");

    private static string? FindRequirement(Assembly testAssembly)
    {
        if (testAssembly.IsDefined(typeof(RequirementAttribute)))
        {
            return "A requirement on the assembly";
        }

        const BindingFlags Declared =
            BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;
        var members = GetLoadableTypes(testAssembly).SelectMany(type => type.GetMethods(Declared).Prepend<MemberInfo>(type));
        if (members.FirstOrDefault(member => member.IsDefined(typeof(RequirementAttribute), inherit: false)) is not { } member)
        {
            return null;
        }

        var name = member.GetCustomAttributesData().First(a => a.AttributeType.IsAssignableTo(typeof(RequirementAttribute)))
            .AttributeType.Name;
        var shortName = name.EndsWith("Attribute", StringComparison.Ordinal) ? name[..^"Attribute".Length] : name;
        return $"[{shortName}] on {(member is MethodInfo ? $"{member.DeclaringType!.Name}." : "")}{member.Name}";
    }

    /// <summary>Returns the types that can be loaded. Others have missing references.</summary>
    public static IEnumerable<Type> GetLoadableTypes(Assembly assembly)
    {
        try
        {
            return assembly.GetTypes();
        }
        catch (ReflectionTypeLoadException e)
        {
            return e.Types.OfType<Type>();
        }
    }
}
