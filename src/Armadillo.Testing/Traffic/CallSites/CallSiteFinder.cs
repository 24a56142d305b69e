using Armadillo.Testing.ContinuousIntegration;

namespace Armadillo.Testing.CallSites;

/// <summary>Picks the sender and the handler from a chain of callers, which begins with the innermost.</summary>
internal sealed class CallSiteFinder(SourceLines lines)
{
    public CallSite? Find(CallFrame[] frames)
    {
        var sender = FindSender(frames);
        if (sender < 0)
        {
            return null;
        }

        CallFrame[] waiting = [.. frames.TakeWhile((frame, index) => index <= sender || !MayHaveMovedOn(frame))];
        var handler = Locate(waiting, FindHandler(waiting, sender));
        if (Locate(waiting, sender) is not { } location)
        {
            return handler is null ? null : new CallSite(handler);
        }

        return new CallSite(location, handler == location ? null : handler) { Method = frames[sender].Method.Definition };
    }

    /// <summary>A method that starts a worker without awaiting it is not behind the jobs that the worker does later.</summary>
    private bool MayHaveMovedOn(CallFrame frame) => frame.IsBeforeResumption && IsOwn(frame) && !lines.Get(frame).WaitsForCallee;

    /// <returns>The index of the frame; -1 when the request is not the work of the application's code.</returns>
    private int FindSender(CallFrame[] frames)
    {
        for (var index = 0; index < frames.Length; index++)
        {
            if (IsOwn(frames[index]))
            {
                return index;
            }

            if (frames[index].Method is { IsObserver: true } or { Owner: AssemblyOwner.Library, IsPipeline: true })
            {
                break;
            }
        }

        return -1;
    }

    /// <returns>The index of the frame; that of the sender when no other is known to be the handler.</returns>
    private int FindHandler(CallFrame[] frames, int sender)
    {
        List<int> own = [sender];
        var end = sender + 1;
        for (; end < frames.Length && !IsDispatcher(frames[end].Method); end++)
        {
            if (IsOwn(frames[end]))
            {
                own.Add(end);
            }
        }

        // Decorators and the application's own dispatcher are further out than the handler of a command.
        var last = own.FindIndex(index => frames[index].Method.IsHandler);
        if (last < 0 && end == frames.Length)
        {
            // The callers of the outermost frame are not known, so it may be a service in the middle.
            last = own.FindLastIndex(index => frames[index].Method.IsController);
        }
        else if (last < 0 && frames[end].Method.Owner == AssemblyOwner.Testing)
        {
            // The action of a sweep belongs to the test.
            last = own.FindLastIndex(index => frames[index].Method is { IsTest: false, IsLambda: false });
        }
        else if (last < 0)
        {
            last = own.Count - 1;
        }

        if (last < 0)
        {
            return sender;
        }

        // A handler that passes a lambda to an execution strategy has the telling line in that lambda.
        return own.Find(index => index == own[last] || frames[index].Method.IsLambdaIn(frames[own[last]].Method));
    }

    private static bool IsDispatcher(StackMethod method) =>
        method.IsPipeline || method is { Owner: not AssemblyOwner.Application, IsWrapper: false };

    /// <summary>A frame without symbols counts, so that the line of the test does not take its place.</summary>
    private bool IsOwn(CallFrame frame) => frame.Method.Owner == AssemblyOwner.Application && !lines.Get(frame).IsGenerated;

    private SourceLocation? Locate(CallFrame[] frames, int index)
    {
        // The end of a using block has no line, and the statement before it has not sent the rollback.
        var line = lines.Get(frames[index]);
        return line.IsHidden && frames.Take(index).Any(frame => frame.Method.IsDisposal) ? null : line.Location;
    }
}
