using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Armadillo.Testing.Fixtures;

/// <summary>Recognizes code that fills a static field or a cache. It runs once, for whichever test or class comes first.</summary>
internal static class SharedInitialization
{
    public static bool IsRunning => ListCallers().Any(IsInitializer);

    /// <summary>Whether an asynchronous method lies between the initializer and the caller, as in a <c>Lazy&lt;Task&gt;</c>.</summary>
    public static bool IsAsynchronous => IsRunning && ListCallers().TakeWhile(method => !IsInitializer(method)).Any(IsAsynchronousMethod);

    private static IEnumerable<MethodBase> ListCallers() =>
        new StackTrace().GetFrames().Select(frame => frame.GetMethod()).OfType<MethodBase>();

    private static bool IsInitializer(MethodBase method) =>
        method.Name is ".cctor" or "GetOrAdd" || method.DeclaringType?.Name is "Lazy`1" or nameof(LazyInitializer);

    private static bool IsAsynchronousMethod(MethodBase method) => method.DeclaringType is { } type
        && type.IsAssignableTo(typeof(IAsyncStateMachine)) && type.Assembly != typeof(SharedInitialization).Assembly;
}
