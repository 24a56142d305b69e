using Mono.Cecil;

namespace Armadillo.Testing.Tests;

/// <summary>Reads from compiled code which types refer to which. Nested and generated types count as their outermost type.</summary>
internal static class CompiledReferences
{
    /// <summary>Returns pairs of full names, without the number of type parameters.</summary>
    public static HashSet<(string User, string Used)> Read(string assemblyPath)
    {
        using var module = ModuleDefinition.ReadModule(assemblyPath);
        return
        [
            .. from type in module.GetTypes()
               from used in ListSymbols(type).Distinct().SelectMany(ListTypes).OfType<TypeDefinition>().Distinct()
               select (GetName(type), GetName(used)),
        ];
    }

    private static IEnumerable<object?> ListSymbols(TypeDefinition type)
    {
        IMemberDefinition[] members = [type, .. type.Fields, .. type.Properties, .. type.Methods];
        var bodies = type.Methods.Where(method => method.HasBody).Select(method => method.Body).ToList();
        var typeParameters = type.GenericParameters.Concat(type.Methods.SelectMany(method => method.GenericParameters));
        return
        [
            type.BaseType,
            .. members,
            .. type.Interfaces.Select(implemented => implemented.InterfaceType),
            .. typeParameters.SelectMany(parameter => parameter.Constraints).Select(constraint => constraint.ConstraintType),
            .. members.SelectMany(member => member.CustomAttributes).Select(attribute => attribute.AttributeType),
            .. bodies.SelectMany(body => body.Variables).Select(variable => variable.VariableType),
            .. bodies.SelectMany(body => body.ExceptionHandlers).Select(handler => handler.CatchType),
            .. bodies.SelectMany(body => body.Instructions).Select(instruction => instruction.Operand),
        ];
    }

    private static IEnumerable<TypeReference> ListTypes(object? symbol) => symbol switch
    {
        GenericInstanceType generic => generic.GenericArguments.Append(generic.ElementType).SelectMany(ListTypes),
        TypeSpecification composed => ListTypes(composed.ElementType),
        TypeReference type => [type],
        GenericInstanceMethod generic => generic.GenericArguments.SelectMany(ListTypes).Concat(ListTypes(generic.ElementMethod)),
        MethodReference method => method.Parameters.Select(parameter => parameter.ParameterType)
            .Concat([method.ReturnType, method.DeclaringType]).SelectMany(ListTypes),
        FieldReference field => ListTypes(field.FieldType).Concat(ListTypes(field.DeclaringType)),
        _ => [],
    };

    private static string GetName(TypeDefinition type) => type.FullName.Split('/', '`')[0];
}
