using System.Reflection;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.CompiledCode;

namespace Armadillo.Testing.Inference;

/// <summary>Finds the static state through which the classes of one run influence each other, by reading their compiled code.</summary>
/// <remarks>
/// A guard is a static field whose value decides whether a call to a server is made. The data of guarded work must be restored before a
/// later set-up begins, so before anything shows whether that set-up will skip the work. That is why the code is read. Watching all static
/// fields would be simpler, but then a mere counter would make classes share their data.
/// </remarks>
internal sealed class StaticStateSearch
{
    private readonly Lock _lock = new();
    private readonly CallGraph _calls = new();
    private readonly GuardSearch _search;
    private readonly Dictionary<GuardLocation, OnceGuard> _guards = [];
    private readonly Dictionary<Type, OnceGuard> _initializers = [];

    public StaticStateSearch() => _search = new GuardSearch(_calls);

    /// <summary>Returns the guards in the code of some types.</summary>
    public IReadOnlyDictionary<OnceGuard, GuardedCode> FindGuards(IReadOnlyList<Type> types)
    {
        lock (_lock)
        {
            return TryRead(() => FindGuards(_calls.FindReachable(types))) ?? [];
        }
    }

    /// <summary>Returns the static fields that the code of some types uses; null when that code takes no lock.</summary>
    public List<FieldInfo>? FindFieldsIfLocking(IReadOnlyList<Type> types)
    {
        lock (_lock)
        {
            return TryRead(() =>
            {
                var members = ListMembers(_calls.FindReachable(types));
                return members.Exists(member => member is MethodInfo && IsLock(member.DeclaringType)) ? ListStaticFields(members) : null;
            });
        }
    }

    private static T? TryRead<T>(Func<T> read)
        where T : class? =>
        HookBoundary.Get("find the static flags and locks of a class set-up", () => IlReader.TryLoad(read), fallback: null);

    /// <summary>Packages have locks too, such as <c>AsyncLock</c>. Taking another type for one only delays the first set-ups.</summary>
    private static bool IsLock(Type? type) => type == typeof(Monitor) || type == typeof(WaitHandle)
        || type?.Name.Contains("Lock", StringComparison.Ordinal) is true
        || type?.Name.Contains("Semaphore", StringComparison.Ordinal) is true;

    private static bool CanHold(Type fieldType, Type singleton) => fieldType.IsAssignableTo(singleton)
        || (fieldType.IsAbstract && singleton.IsAssignableTo(fieldType))
        || (FieldGuard.IsDeferred(fieldType) && Array.Exists(fieldType.GenericTypeArguments, type => CanHold(type, singleton)));

    private Dictionary<OnceGuard, GuardedCode> FindGuards(List<MethodBase> methods)
    {
        var found = new Dictionary<OnceGuard, GuardedCode>();
        var members = ListMembers(methods);
        var fields = members.OfType<FieldInfo>().Where(_calls.IsUserField).ToList();
        var callers = methods.SelectMany(_calls.Read, (method, instruction) => (instruction.Callee, Call: (method, instruction.Offset)))
            .Where(entry => entry.Callee is not null)
            .ToLookup(entry => entry.Callee!, entry => entry.Call);
        var places = methods.SelectMany(_search.Find).ToList();
        var checkedElsewhere = places.Where(place => place.OnlyChecks).Select(place => place.Field).ToHashSet();
        foreach (var place in places.Where(place => !place.OnlyChecks))
        {
            foreach (var location in Locate(place, fields, methods))
            {
                var initialValue = _search.FindInitialValue(place.Field);
                _guards.TryAdd(location, new FieldGuard(location.Root, location.Path, initialValue) { IsLogin = location.IsLogin });
                var guard = _guards[location];
                guard.MayWrite |= place.Work == ServerEffect.MayWrite;
                if (found.TryAdd(guard, CreateCode()) && checkedElsewhere.Contains(place.Field))
                {
                    found[guard].Locator.Add(range: null, entrances: []);
                }

                found[guard].Add(place, callers);
            }
        }

        foreach (var type in members.Concat(methods).Select(member => member.DeclaringType).OfType<Type>().Distinct())
        {
            if (type is { ContainsGenericParameters: false, TypeInitializer: { } initializer } && _calls.Read(initializer)
                .Any(instruction => instruction.Callee is not null && _calls.FindEffect(instruction) != ServerEffect.None))
            {
                _initializers.TryAdd(type, new InitializerGuard(type) { MayWrite = true });
                var code = found[_initializers[type]] = CreateCode();
                code.Locator.Add(new CodeRange(initializer), entrances: []);
            }
        }

        return found;
    }

    private GuardedCode CreateCode() => new(new WorkLocator(_calls, _search, _lock));

    /// <summary>Returns the ways from a static field to a guard: itself, a singleton, or an object that a singleton holds.</summary>
    private IEnumerable<GuardLocation> Locate(GuardField place, List<FieldInfo> fields, List<MethodBase> methods)
    {
        if (place.IsLogin && !KeepsObject(place.Field, typeof(HttpClient), methods))
        {
            return [];
        }

        if (place.Field.IsStatic)
        {
            return [new GuardLocation(place.Field, Holder: null, Member: null, place.IsLogin)];
        }

        var holders = fields.FindAll(field => KeepsObject(field, place.Field.DeclaringType!, methods));
        var direct = holders.Where(root => root.IsStatic).Select(root => new GuardLocation(root, Holder: null, place.Field, place.IsLogin));
        var nested =
            from holder in holders
            where !holder.IsStatic
            from root in fields
            where root.IsStatic && KeepsObject(root, holder.DeclaringType!, methods)
            select new GuardLocation(root, holder, place.Field, place.IsLogin);
        return direct.Concat(nested);
    }

    /// <summary>A method that assigns a field without reading it first gives each class a new object.</summary>
    private bool KeepsObject(FieldInfo field, Type type, List<MethodBase> methods) => CanHold(field.FieldType, type) && !methods
        .Where(method => field.IsStatic || !method.IsConstructor)
        .Any(method => Array.Find(_calls.Read(method), other => field.Equals(other.Member)) is { StoresField: true });

    private List<MemberInfo> ListMembers(List<MethodBase> methods) =>
        [.. methods.SelectMany(_calls.Read).Select(instruction => instruction.Member).OfType<MemberInfo>().Distinct()];

    private List<FieldInfo> ListStaticFields(List<MemberInfo> members) =>
        [.. members.OfType<FieldInfo>().Where(field => field.IsStatic && _calls.IsUserField(field))];

    /// <param name="Root">The static field.</param>
    /// <param name="Holder">The field of the singleton with the object that has the guard; null if the singleton has it.</param>
    /// <param name="Member">The guard in that object; null if the static field is the guard.</param>
    /// <param name="IsLogin">Whether the guard is a header of the client in that field.</param>
    private sealed record GuardLocation(FieldInfo Root, FieldInfo? Holder, FieldInfo? Member, bool IsLogin)
    {
        public List<FieldInfo> Path => [.. new[] { Holder, Member }.OfType<FieldInfo>()];
    }
}
