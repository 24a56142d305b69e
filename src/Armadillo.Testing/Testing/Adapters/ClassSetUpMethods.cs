using System.ComponentModel;
using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.Adapters;

/// <summary>Finds the set-up method of a class on the stack, for frameworks that let an adapter see only tests.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class ClassSetUpMethods
{
    private const BindingFlags Static = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Static | BindingFlags.DeclaredOnly;

    /// <summary>Returns the scope of the set-up method that the calling code belongs to; <see langword="null"/> for other code.</summary>
    /// <param name="runs">The runs.</param>
    /// <param name="isSetUp">Whether the framework calls a static method before the tests of its class.</param>
    public static SetUpScope? FindScope(AssemblyRuns runs, Func<MethodInfo, bool> isSetUp)
    {
        ArgumentNullException.ThrowIfNull(runs);
        ArgumentNullException.ThrowIfNull(isSetUp);
        if (runs.NamesClasses)
        {
            // An asynchronous method is still on the stack when the framework goes on to the first test.
            return null;
        }

        var type = HookBoundary.Get("find the class set-up that is calling", () => FindCallingClass(isSetUp), fallback: null);
        return type is null ? null : runs.Get(type.Assembly).SetUps.GetUnclaimed(type);
    }

    private static Type? FindCallingClass(Func<MethodInfo, bool> isSetUp)
    {
        foreach (var frame in new StackTrace().GetFrames())
        {
            if (FindSourceMethod(frame.GetMethod()) is { IsStatic: true, DeclaringType: { } type } method && isSetUp(method))
            {
                return type;
            }
        }

        return null;
    }

    /// <summary>After an <c>await</c>, the stack has only the state machine of a method.</summary>
    private static MethodInfo? FindSourceMethod(MethodBase? method)
    {
        if (method is not { Name: nameof(IAsyncStateMachine.MoveNext), DeclaringType: { DeclaringType: { } owner } stateMachine })
        {
            return method as MethodInfo;
        }

        return Array.Find(
            owner.GetMethods(Static), other => other.GetCustomAttribute<AsyncStateMachineAttribute>()?.StateMachineType == stateMachine);
    }
}
