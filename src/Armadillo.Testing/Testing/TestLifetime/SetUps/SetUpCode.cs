using System.Reflection;

namespace Armadillo.Testing.TestLifetime.SetUps;

/// <summary>Set-up code that several classes have, such as a class fixture. A static flag may let it do its work only once.</summary>
/// <param name="types">The classes that declare it.</param>
internal sealed class SetUpCode(IReadOnlyList<Type> types)
{
    private const BindingFlags Static = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private int _userCount;

    /// <summary>Whether a class with this code has not ended yet.</summary>
    public bool HasUsers => Volatile.Read(ref _userCount) > 0;

    public void AddUser() => Interlocked.Increment(ref _userCount);

    public void RemoveUser() => Interlocked.Decrement(ref _userCount);

    /// <summary>Counts its static fields that say that something has been done: a true flag, a task, a lazy value that exists.</summary>
    public int CountRaisedFlags()
    {
        try
        {
            return types.SelectMany(ListSelfAndBaseTypes).Distinct().SelectMany(type => type.GetFields(Static)).Count(IsRaised);
        }
        catch (Exception e) when (e is TypeInitializationException or TargetInvocationException)
        {
            // The framework reports why the class cannot be initialized.
            return 0;
        }
    }

    private static IEnumerable<Type> ListSelfAndBaseTypes(Type type)
    {
        for (var current = type; current is not null; current = current.BaseType)
        {
            yield return current;
        }
    }

    private static bool IsRaised(FieldInfo field)
    {
        if (field.FieldType.IsGenericType && field.FieldType.GetGenericTypeDefinition() == typeof(Lazy<>))
        {
            return field.GetValue(null) is { } lazy && field.FieldType.GetProperty(nameof(Lazy<>.IsValueCreated))!.GetValue(lazy) is true;
        }

        var isFlag = field.FieldType == typeof(bool) || field.FieldType.IsAssignableTo(typeof(Task));
        return isFlag && field.GetValue(null) is true or Task;
    }
}
