using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.CompiledCode;

/// <summary>Follows calls through the user's own assemblies. It is not thread-safe.</summary>
internal sealed class CallGraph
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>Ends a search through generic methods that instantiate themselves without end. The nearest methods come first.</summary>
    private const int MaxMethods = 5000;

    private static readonly string? _libraryName = typeof(CallGraph).Assembly.GetName().Name;

    private readonly Dictionary<Assembly, bool> _userAssemblies = [];
    private readonly Dictionary<MethodBase, IlInstruction[]> _bodies = [];
    private readonly Dictionary<MethodBase, ServerEffect> _effects = [];

    /// <summary>Returns whether the user has declared a field. The compiler adds fields for local variables and lambdas.</summary>
    public bool IsUserField(FieldInfo field) =>
        IsUserCode(field) && field.DeclaringType?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) is false;

    public bool IsUserCode(MemberInfo member)
    {
        var assembly = member.Module.Assembly;
        if (!_userAssemblies.TryGetValue(assembly, out var isUsers))
        {
            _userAssemblies[assembly] = isUsers = IsUserAssembly(assembly);
        }

        return isUsers;
    }

    /// <summary>Returns the instructions of a method of the user; none for any other method.</summary>
    public IlInstruction[] Read(MethodBase method)
    {
        if (!_bodies.TryGetValue(method, out var body))
        {
            _bodies[method] = body = IsUserCode(method) ? IlReader.Read(method) : [];
        }

        return body;
    }

    /// <summary>Returns the methods of the user that can run when a test framework uses some types.</summary>
    public List<MethodBase> FindReachable(IReadOnlyList<Type> types) => Follow(types.SelectMany(ListEntryPoints), instruction =>
    {
        if (instruction.Member is FieldInfo { IsStatic: true } field)
        {
            return ListInitialTypes(field).SelectMany(ListOverrides);
        }

        if (instruction.Member is not MethodBase { DeclaringType: { } owner } callee)
        {
            return [];
        }

        if (instruction.Code == OpCodes.Newobj)
        {
            return [callee, .. ListOverrides(owner)];
        }

        if (callee.IsGenericMethod && !IsUserCode(callee))
        {
            // A service container creates the types that it is given.
            return callee.GetGenericArguments().SelectMany(ListOverrides);
        }

        // The override that such a call reaches is an entry point, and the overridden method does not run.
        var isDispatched = instruction.Code == OpCodes.Callvirt && callee.IsVirtual && types.Any(owner.IsAssignableFrom);
        return isDispatched ? [] : [callee];
    });

    /// <summary>Returns the instructions of a method, and of all methods of the user that it can call.</summary>
    public IEnumerable<IlInstruction> ReadWithCallees(MethodBase method) =>
        Follow([method], instruction => instruction.Member is MethodBase callee ? [callee] : []).SelectMany(Read);

    /// <summary>Returns the most that the method of a call or of a new delegate can do to a server.</summary>
    public ServerEffect FindEffect(IlInstruction instruction)
    {
        if (instruction.Member is not MethodBase method)
        {
            return ServerEffect.None;
        }

        if (!_effects.TryGetValue(method, out var effect))
        {
            var callees = ReadWithCallees(method).Select(other => other.Member).OfType<MethodBase>();
            _effects[method] = effect = callees.Append(method).Max(FindOwnEffect);
        }

        return effect;
    }

    /// <summary>A build copies the symbols of projects to its output, but not those of packages.</summary>
    private static bool IsUserAssembly(Assembly assembly)
    {
        var isLibrary = assembly.EntryPoint is null && assembly.GetName().Name?.StartsWith("Armadillo.", StringComparison.Ordinal) is true;
        if (isLibrary || assembly.IsDynamic)
        {
            return false;
        }

        return File.Exists(Path.ChangeExtension(assembly.Location, ".pdb"))
            || Array.Exists(assembly.GetReferencedAssemblies(), reference => reference.Name == _libraryName);
    }

    private static bool HasFrameworkAttribute(MethodInfo method) =>
        method.CustomAttributes.Any(attribute => attribute.AttributeType.Assembly != typeof(object).Assembly);

    private ServerEffect FindOwnEffect(MethodBase method)
    {
        if (!IsUserCode(method))
        {
            return ServerEffects.Of(method);
        }

        var canBeOverridden = method is { IsVirtual: true, IsFinal: false, IsSpecialName: false };
        return canBeOverridden ? ServerEffect.MayWrite : ServerEffect.None;
    }

    /// <summary>Leaves out the plain methods of base classes, which only some of the derived classes may call.</summary>
    private IEnumerable<MethodBase> ListEntryPoints(Type type) =>
    [
        .. type.GetConstructors(Declared).Where(constructor => !constructor.IsStatic),
        .. ListMethods(type).Where(method => method.DeclaringType == type || HasFrameworkAttribute(method)),
        .. ListOverrides(type),
    ];

    /// <summary>Returns the types that a static initializer may have put into a field, or into the collection in that field.</summary>
    private IEnumerable<Type> ListInitialTypes(FieldInfo field)
    {
        if (!IsUserField(field) || field.DeclaringType!.TypeInitializer is not { } initializer)
        {
            return [];
        }

        var declared = field.FieldType.GenericTypeArguments.Append(field.FieldType.GetElementType() ?? field.FieldType)
            .Where(type => type.IsAbstract && IsUserCode(type)).ToList();
        return declared.Count == 0
            ? []
            : ReadWithCallees(initializer).Where(instruction => instruction.Code == OpCodes.Newobj)
                .Select(instruction => instruction.Member?.DeclaringType).OfType<Type>()
                .Where(type => declared.Exists(type.IsAssignableTo));
    }

    private IEnumerable<MethodInfo> ListOverrides(Type type) =>
        ListMethods(type).Where(method => method.IsVirtual).DistinctBy(method => method.GetBaseDefinition());

    /// <summary>Returns the methods of a type, and then those of its base types.</summary>
    private IEnumerable<MethodInfo> ListMethods(Type? type) =>
        type is not null && IsUserCode(type) ? type.GetMethods(Declared).Concat(ListMethods(type.BaseType)) : [];

    private List<MethodBase> Follow(IEnumerable<MethodBase> starts, Func<IlInstruction, IEnumerable<MethodBase>> findCallees)
    {
        var seen = new HashSet<MethodBase>();
        var found = starts.Where(IsUserCode).Where(seen.Add).ToList();
        for (var index = 0; index < found.Count && found.Count < MaxMethods; index++)
        {
            found.AddRange(Read(found[index]).SelectMany(findCallees).Where(IsUserCode).Where(seen.Add));
        }

        return found;
    }
}
