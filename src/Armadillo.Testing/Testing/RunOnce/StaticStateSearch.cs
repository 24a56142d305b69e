using System.Reflection;

namespace Armadillo.Testing.RunOnce;

/// <summary>Finds the static state through which the classes of one run influence each other, by reading their compiled code.</summary>
internal sealed class StaticStateSearch
{
    private readonly Lock _lock = new();
    private readonly CallGraph _calls = new();
    private readonly GuardSearch _search;
    private readonly Dictionary<(MemberInfo Root, FieldInfo? Member), OnceGuard> _guards = [];

    public StaticStateSearch() => _search = new GuardSearch(_calls);

    /// <summary>Returns the guards in the code of some types.</summary>
    public IReadOnlyDictionary<OnceGuard, GuardedCode> FindGuards(IReadOnlyList<Type> types)
    {
        lock (_lock)
        {
            return IlReader.TryLoad(() => FindGuards(_calls.FindReachable(types))) ?? [];
        }
    }

    /// <summary>Returns the static fields that the code of some types uses; null when that code takes no lock.</summary>
    public List<FieldInfo>? FindFieldsIfLocking(IReadOnlyList<Type> types)
    {
        lock (_lock)
        {
            return IlReader.TryLoad(() =>
            {
                var members = ListMembers(_calls.FindReachable(types));
                return members.Exists(member => member is MethodInfo && IsLock(member.DeclaringType)) ? ListStaticFields(members) : null;
            });
        }
    }

    /// <summary>Packages have locks too, such as <c>AsyncLock</c>. Taking another type for one only delays the first set-ups.</summary>
    private static bool IsLock(Type? type) => type == typeof(Monitor) || type == typeof(WaitHandle)
        || type?.Name.Contains("Lock", StringComparison.Ordinal) is true
        || type?.Name.Contains("Semaphore", StringComparison.Ordinal) is true;

    private static bool CanHold(Type fieldType, Type singleton) => fieldType.IsAssignableTo(singleton)
        || (fieldType.IsInterface && singleton.IsAssignableTo(fieldType))
        || (FieldGuard.IsDeferred(fieldType) && Array.Exists(fieldType.GenericTypeArguments, type => CanHold(type, singleton)));

    private Dictionary<OnceGuard, GuardedCode> FindGuards(List<MethodBase> methods)
    {
        var found = new Dictionary<OnceGuard, GuardedCode>();
        var members = ListMembers(methods);
        var staticFields = ListStaticFields(members);
        var callers = methods.SelectMany(_calls.Read, (method, instruction) => (instruction.Callee, Call: (method, instruction.Offset)))
            .Where(entry => entry.Callee is not null)
            .ToLookup(entry => entry.Callee!, entry => entry.Call);
        foreach (var place in methods.SelectMany(_search.Find))
        {
            var field = place.Field;
            var member = field.IsStatic ? null : field;
            foreach (var root in field.IsStatic ? [field] : staticFields.FindAll(root => IsSingleton(root, field.DeclaringType!, methods)))
            {
                _guards.TryAdd((root, member), new FieldGuard(root, member, _search.FindInitialValue(field)));
                var guard = _guards[(root, member)];
                guard.MayWrite |= place.Work == ServerEffect.MayWrite;
                found.TryAdd(guard, new GuardedCode());
                found[guard].Add(place, callers);
            }
        }

        foreach (var type in members.Concat(methods).Select(member => member.DeclaringType).OfType<Type>().Distinct())
        {
            if (type is { ContainsGenericParameters: false, TypeInitializer: { } initializer } && _calls.Read(initializer)
                .Any(instruction => instruction.Callee is not null && _calls.FindEffect(instruction) != ServerEffect.None))
            {
                _guards.TryAdd((type, null), new InitializerGuard(type) { MayWrite = true });
                found[_guards[(type, null)]] = new GuardedCode();
            }
        }

        return found;
    }

    /// <summary>A method that assigns a static field without reading it first gives each class a new object.</summary>
    private bool IsSingleton(FieldInfo root, Type type, List<MethodBase> methods) => CanHold(root.FieldType, type)
        && !methods.Exists(method => Array.Find(_calls.Read(method), other => root.Equals(other.Member)) is { StoresField: true });

    private List<MemberInfo> ListMembers(List<MethodBase> methods) =>
        [.. methods.SelectMany(_calls.Read).Select(instruction => instruction.Member).OfType<MemberInfo>().Distinct()];

    private List<FieldInfo> ListStaticFields(List<MemberInfo> members) =>
        [.. members.OfType<FieldInfo>().Where(field => field.IsStatic && _calls.IsUserField(field))];
}
