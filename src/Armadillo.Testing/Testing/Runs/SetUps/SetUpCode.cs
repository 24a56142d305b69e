using System.Reflection;
using Armadillo.Testing.Adapters;

namespace Armadillo.Testing.Runs;

/// <summary>Tells from their declarations whether two set-ups run the same code.</summary>
internal static class SetUpCode
{
    private const BindingFlags Instance = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    /// <summary>Returns a text that is equal for set-ups with the same code; empty for a set-up without code.</summary>
    public static string Describe(SetUpDescription description)
    {
        var parts = description.HolderTypes.Select(type => type.ToString()).Concat(description.Methods);
        if (description.Methods.Count > 0)
        {
            // The methods of a base class can do something else for each class that is derived from it.
            parts = parts.Concat(ListOverrides(description.Type)).Concat(ListOwnMarkers(description.Type))
                .Concat(PassesValuesToBase(description.Type) ? [description.Type.ToString()] : []);
        }

        return string.Join('\n', parts.Order(StringComparer.Ordinal));
    }

    private static bool PassesValuesToBase(Type testClass) => TestClasses.GetSelfAndBaseTypes(testClass)
        .SelectMany(ListConstructorParameters).Except(ListConstructorParameters(testClass)).Any();

    private static IEnumerable<Type> ListConstructorParameters(Type type) =>
        type.GetConstructors(Instance).SelectMany(constructor => constructor.GetParameters()).Select(parameter => parameter.ParameterType);

    /// <summary>Returns the attributes and interfaces, except those of frameworks, such as categories and <c>IDisposable</c>.</summary>
    private static IEnumerable<string> ListOwnMarkers(Type testClass)
    {
        var assemblies = TestClasses.GetSelfAndBaseTypes(testClass).Where(type => type != typeof(object)).Select(type => type.Assembly);
        var attributes = testClass.GetCustomAttributesData().Where(attribute => assemblies.Contains(attribute.AttributeType.Assembly));
        var interfaces = testClass.GetInterfaces().Where(type => assemblies.Contains(type.Assembly));
        return [.. attributes.Select(attribute => attribute.ToString()), .. interfaces.Select(type => type.ToString())];
    }

    private static IEnumerable<string> ListOverrides(Type testClass) => testClass.GetMethods(Instance)
        .Where(method => method.GetBaseDefinition().DeclaringType != method.DeclaringType)
        .Select(method => $"{method.DeclaringType}.{method.Name}");
}
