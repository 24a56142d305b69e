using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Armadillo.Testing.Callbacks;
using Armadillo.Testing.Ownership;

namespace Armadillo.Testing.Inference;

/// <summary>Finds code on the stack that fills a static field.</summary>
internal static class InitializerSearch
{
    private const string Purpose = "find out whether a static initializer is calling";
    private const string StaticConstructor = ".cctor";

    /// <summary>Whether the calling code fills a static field, or a cache or lazy value that may be in one.</summary>
    public static bool MayBeRunning => HookBoundary.Get(
        Purpose, static () => ListCallers().Exists(method => method.Name is StaticConstructor or "GetOrAdd" || IsLazy(method)), false);

    /// <summary>Returns the static constructor or the factory of a static lazy value that is calling; null when there is none.</summary>
    public static SharedInitialization? Find() => HookBoundary.Get(Purpose, FindOnStack, fallback: null);

    private static SharedInitialization? FindOnStack()
    {
        var callers = ListCallers();
        for (var index = 0; index < callers.Count; index++)
        {
            var method = callers[index];
            var isFactory = index + 1 < callers.Count && IsLazy(callers[index + 1]) && IsStaticCode(method);
            if ((isFactory || method.Name == StaticConstructor) && GetDeclaringClass(method) is { } owner)
            {
                return new SharedInitialization(owner, callers.Take(index).Any(IsStateMachineOfUser));
            }
        }

        return null;
    }

    private static List<MethodBase> ListCallers() =>
        [.. new StackTrace().GetFrames().Select(frame => frame.GetMethod()).OfType<MethodBase>()];

    private static bool IsLazy(MethodBase method) => method.DeclaringType?.Name is "Lazy`1" or nameof(LazyInitializer);

    /// <summary>The compiler names a lambda after the method that contains it.</summary>
    private static bool IsStaticCode(MethodBase method) =>
        !IsLazy(method) && (method.IsStatic || method.Name.StartsWith($"<{StaticConstructor}>", StringComparison.Ordinal));

    private static Type? GetDeclaringClass(MethodBase method)
    {
        var type = method.DeclaringType;
        while (type?.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false) is true)
        {
            type = type.DeclaringType;
        }

        return type;
    }

    private static bool IsStateMachineOfUser(MethodBase method) => method.DeclaringType is { } type
        && type.IsAssignableTo(typeof(IAsyncStateMachine)) && type.Assembly != typeof(SharedInitialization).Assembly;
}
