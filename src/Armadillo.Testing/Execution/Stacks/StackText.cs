using System.Globalization;
using System.Text;
using Armadillo.Testing.Diagnostics;

namespace Armadillo.Testing.Stacks;

/// <summary>Formats stacks: the crashed thread, then the others with equal stacks grouped, then the idle ones in one line each.</summary>
internal static class StackText
{
    private const int MaxFrames = 24;
    private const int MaxGroups = 20;

    /// <summary>What all threads of a running instance do.</summary>
    internal static string Compose(InstanceStacks instanceStacks)
    {
        var text = new StringBuilder().AppendLine(instanceStacks.ToString());
        AppendOthers(text, instanceStacks.Stacks);
        return text.ToString();
    }

    /// <summary>Appends the stack of the crashed thread, if there is one.</summary>
    internal static void AppendCrashed(StringBuilder text, ProcessStacks stacks, int maxFrames)
    {
        if (stacks.CrashedThread is { } crashed)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  stack of the crashed thread {Describe([crashed])} ({stacks.Tool}, {stacks.Duration.TotalSeconds:0.0} s):");
            AppendFrames(text, crashed.Frames, maxFrames, FindStart(crashed));
        }
    }

    internal static void AppendOthers(StringBuilder text, ProcessStacks stacks)
    {
        var groups = stacks.Threads.Where(thread => !thread.IsCrashed)
            .GroupBy(thread => string.Join('\n', thread.Frames.Select(frame => $"{frame.Function} {frame.File} {frame.Line}")), StringComparer.Ordinal)
            .Select(group => group.ToList())
            .Where(group => !group[0].IsAsync || !group[0].IsIdle)
            .OrderBy(group => group[0].IsIdle)
            .ToList();

        // When every thread waits, the places where they do are all there is to see.
        var areAllIdle = stacks.CrashedThread is null && groups.All(group => group[0].IsIdle);
        foreach (var group in groups.Take(MaxGroups))
        {
            var first = group[0];
            var threadLabel = first.IsAsync
                ? group.Count == 1 ? "async call" : $"{group.Count} async calls"
                : $"{(group.Count == 1 ? "thread" : $"{group.Count} threads")} {Describe(group)}";
            if (first.IsIdle && !areAllIdle)
            {
                text.AppendLine(CultureInfo.InvariantCulture, $"  idle: {threadLabel} in {(first.UserCodeFrame ?? StackFrames.FindWait(first.Frames)) with { Arguments = null }}");
                continue;
            }

            text.AppendLine(CultureInfo.InvariantCulture, $"  {threadLabel}:");
            AppendFrames(text, first.Frames, MaxFrames, FindStart(first));
        }

        if (groups.Count > MaxGroups)
        {
            text.AppendLine(CultureInfo.InvariantCulture, $"  and {groups.Count - MaxGroups} more different stacks");
        }
    }

    /// <summary>Skips the calls by which a runtime library aborts or waits on behalf of the program.</summary>
    private static int FindStart(ThreadBacktrace thread) =>
        thread.UserCodeFrame is { Line: not null } cause ? thread.Frames.TakeWhile(frame => !ReferenceEquals(frame, cause)).Count() : 0;

    private static void AppendFrames(StringBuilder text, IReadOnlyList<StackFrame> frames, int maxFrames, int start)
    {
        // A stack that overflowed repeats one call: the count says more than the calls.
        var lineCount = 0;
        for (var index = start; index < frames.Count && lineCount < maxFrames; lineCount++)
        {
            var count = 1;
            while (index + count < frames.Count && frames[index + count] with { Arguments = null } == frames[index] with { Arguments = null })
            {
                count++;
            }

            text.AppendLine(CultureInfo.InvariantCulture, $"    #{index} {frames[index]}{(count > 1 ? $" ({count} times)" : "")}");
            index += count;
        }
    }

    private static string Describe(List<ThreadBacktrace> threads)
    {
        var named = threads.Take(3).Select(thread => thread.Name is null ? thread.ThreadId.ToString(CultureInfo.InvariantCulture) : $"{thread.ThreadId.ToString(CultureInfo.InvariantCulture)} '{thread.Name}'");
        return string.Join(", ", named) + (threads.Count > 3 ? ", ..." : "");
    }
}
