using System.Diagnostics;
using System.Reflection;

namespace Armadillo.Testing.Inference;

/// <summary>A method on the stack.</summary>
/// <param name="Method">The method.</param>
/// <param name="Offset">The offset of its running statement; negative when the runtime does not know it.</param>
internal readonly record struct RunningMethod(MethodBase Method, int Offset);

/// <summary>Reads the stack of the calling thread, innermost method first.</summary>
internal static class CallStack
{
    public static bool HasApplicationFactory => Read().Any(frame => frame.Method.DeclaringType!.Name == "WebApplicationFactory`1");

    /// <summary>Leaves out dynamic methods, such as the compiled queries of EF Core, which throw when asked for their metadata.</summary>
    public static IEnumerable<RunningMethod> Read()
    {
        foreach (var frame in new StackTrace().GetFrames())
        {
            if (frame.GetMethod() is { DeclaringType: not null } method)
            {
                yield return new RunningMethod(method, frame.GetILOffset());
            }
        }
    }

    /// <summary>Ends where an <c>await</c> has resumed. The methods beyond that have completed its task, and are no callers.</summary>
    public static List<RunningMethod> ReadCallers() =>
        [.. Read().TakeWhile(frame => frame.Method.DeclaringType != typeof(ExecutionContext))];
}
