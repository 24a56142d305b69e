using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Inference;

/// <summary>A flag, a cached result, a task or a lazy value.</summary>
/// <param name="root">The static field.</param>
/// <param name="path">The fields that lead from the singleton in <paramref name="root"/> to the guard; none if that is the guard.</param>
/// <param name="initialValue">The value of a number or flag before the first run.</param>
internal sealed class FieldGuard(FieldInfo root, IReadOnlyList<FieldInfo> path, int initialValue) : OnceGuard
{
    private const BindingFlags Instance = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    /// <summary>The field of an automatic property has the name of that property in angle brackets.</summary>
    public override string Name => $"{root.DeclaringType!.Name}.{root.Name.TrimStart('<').Split('>')[0]}";

    /// <summary>Returns whether objects of a type exist before their work is done.</summary>
    public static bool IsDeferred(Type type) => type.IsAssignableTo(typeof(Task)) || IsLazy(type) || FindWrappedLazy(type) is not null;

    /// <summary>Whether the guard is the <c>Authorization</c> header of the client in the field.</summary>
    public bool IsLogin { get; init; }

    protected override bool ReadMayRun()
    {
        var value = ReadValue();
        var isCache = value is IEnumerable and not string || value?.GetType().Name == "MemoryCache";
        return isCache || ReadRuns(countsUnfinished: false) == 0;
    }

    protected override int ReadRuns(bool countsUnfinished)
    {
        var value = ReadValue();
        if (IsLogin)
        {
            return Unwrap(value) is HttpClient { DefaultRequestHeaders.Authorization: not null } ? 1 : 0;
        }

        switch (Unwrap(value))
        {
            case null or "":
                return 0;
            case Task task:
                return countsUnfinished || task.IsCompleted ? 1 : 0;
            case not null when IsDeferred(value!.GetType()):
                return 1;
            case bool or int or long or Enum:
                return Convert.ToDecimal(value, CultureInfo.InvariantCulture) == initialValue ? 0 : 1;
            case { } source when source.GetType().Name.StartsWith(nameof(TaskCompletionSource), StringComparison.Ordinal):
                return source.GetType().GetProperty(nameof(Task))?.GetValue(source) is Task { IsCompleted: true } ? 1 : 0;
            case ValueType number:
                return number.Equals(RuntimeHelpers.GetUninitializedObject(number.GetType())) ? 0 : 1;
            case IDictionary cache when !countsUnfinished:
                return CountFinished(cache);
            case IEnumerable items when items.GetType().GetProperty(nameof(ICollection.Count))?.GetValue(items) is int count:
                return count;
            case { } cache when cache.GetType() is { Name: "MemoryCache" } type && type.GetProperty("Count")?.GetValue(cache) is int count:
                return count;
            default:
                return 1;
        }
    }

    private static int CountFinished(IDictionary cache)
    {
        try
        {
            return cache.Values.Cast<object?>().Count(value => Unwrap(value) is not (null or Task { IsCompleted: false }));
        }
        catch (InvalidOperationException)
        {
            // Another thread is adding an entry, and the next look counts it.
            return 0;
        }
    }

    private static bool IsLazy(Type? type) =>
        type is not null && ((type.IsGenericType && type.GetGenericTypeDefinition() == typeof(Lazy<>)) || IsLazy(type.BaseType));

    /// <summary>The usual <c>AsyncLazy&lt;T&gt;</c> is an awaitable object around a <c>Lazy&lt;Task&lt;T&gt;&gt;</c>.</summary>
    private static FieldInfo? FindWrappedLazy(Type type) => type.GetMember(nameof(Task.GetAwaiter)).Length == 0
        ? null
        : Array.Find(type.GetFields(Instance), field => IsLazy(field.FieldType));

    /// <summary>Returns the value of a lazy object without creating it, and any other object as it is.</summary>
    private static object? Unwrap(object? value)
    {
        if (value?.GetType() is not { } type)
        {
            return null;
        }

        if (!IsLazy(type))
        {
            return FindWrappedLazy(type) is { } wrapped ? Unwrap(wrapped.GetValue(value)) : value;
        }

        while (IsLazy(type.BaseType))
        {
            type = type.BaseType!;
        }

        var isCreated = type.GetProperty(nameof(Lazy<>.IsValueCreated))!.GetValue(value) is true;
        return isCreated ? type.GetProperty(nameof(Lazy<>.Value))!.GetValue(value) ?? true : null;
    }

    private object? ReadValue()
    {
        var value = StaticFields.Peek(root);
        foreach (var member in path)
        {
            var singleton = member.DeclaringType!.IsInstanceOfType(value) ? value : Unwrap(value);
            value = member.DeclaringType.IsInstanceOfType(singleton) ? member.GetValue(singleton) : null;
        }

        return value;
    }
}
