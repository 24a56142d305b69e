namespace Armadillo.Testing.Diagnostics;

/// <summary>The stacks of the threads of a running instance.</summary>
/// <param name="Instance">The name of the instance.</param>
/// <param name="Stacks">The stacks.</param>
public sealed record InstanceStacks(string Instance, ProcessStacks Stacks)
{
    private const int MaxFrames = 3;

    /// <summary>Current frames of the threads that are not idle, for example both ends of a deadlock.</summary>
    private IEnumerable<StackFrame> CurrentFrames => Stacks.Threads.Where(thread => !thread.IsIdle && thread.UserCodeFrame?.Line is not null).Select(thread => thread.UserCodeFrame!);

    /// <summary>
    /// The frame in which the instance hangs: that of the first thread that is not idle, or else of a waiting async method, or else of the
    /// main thread.
    /// </summary>
    public StackFrame? CurrentFrame =>
        (Stacks.Threads.FirstOrDefault(thread => !thread.IsIdle && thread.UserCodeFrame?.Line is not null)
        ?? Stacks.Threads.FirstOrDefault(thread => thread is { IsAsync: true, IsIdle: false } && !thread.Frames.Any(IsMainMethod))
        ?? Stacks.Threads.Where(thread => !thread.IsAsync).MinBy(thread => thread.ThreadId))?.UserCodeFrame;

    /// <inheritdoc/>
    public override string ToString()
    {
        if (CurrentFrame is not { } currentFrame)
        {
            var reason = Stacks.Problems.Count > 0 ? Stacks.Problems[0] : "no function of its own is running";
            return $"{Instance}: {reason}";
        }

        var frames = CurrentFrames.DefaultIfEmpty(currentFrame).Select(frame => frame with { Arguments = null }).Distinct().Take(MaxFrames);
        return $"{Instance} is in {string.Join(" and ", frames)}";
    }

    private static bool IsMainMethod(StackFrame frame) =>
        frame.Function.Contains("Main>", StringComparison.Ordinal) || frame.Function.EndsWith(".Main", StringComparison.Ordinal);
}
