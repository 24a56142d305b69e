using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using Armadillo.Testing.Callbacks;

namespace Armadillo.Testing.CallSites;

/// <summary>Returns the callers of the running code, including those that an await has taken off the stack.</summary>
/// <remarks>
/// The callers of an async method are on the stack until it first awaits, and stay the same for the rest of that call. So they are stored
/// in its execution context, where it finds them after it has resumed. A value that a driver's method stores does not reach the methods
/// that have called it, because the runtime restores their context when it returns. But the runtime reports that change, and the handler
/// then stores the rest of the chain for the next async method, and so on outward.
/// </remarks>
internal sealed class CallerChains : IDisposable
{
    private readonly AssemblyOwners _owners = new();
    private readonly ConcurrentDictionary<MethodBase, StackMethod> _methods = [];
    private readonly AsyncLocal<AsyncCall?> _current;
    private volatile bool _isDisposed;

    public CallerChains() => _current = new AsyncLocal<AsyncCall?>(OnChanged);

    /// <summary>Returns the callers of a listener, the innermost first, and keeps them for the async methods among them.</summary>
    public CallFrame[] Take()
    {
        var stack = ReadStack();
        var frames = stack.SkipWhile(frame => frame.Method.IsObserver || frame.Method.IsHookBoundary)
            .TakeWhile(frame => !frame.Method.IsScheduling).ToArray();
        if (Array.FindIndex(frames, frame => frame.Method.IsObserver) is var observer and >= 0)
        {
            frames = frames[..(observer + 1)];
        }

        var depth = stack.Count(frame => frame.Method.IsAsync);
        var resumedDepth = depth - frames.Count(frame => frame.Method.IsAsync) + 1;
        var earlier = frames is [.., { Method: { IsAsync: true } resumed }] ? Recall(resumed, resumedDepth) : [];
        if (frames is [.., { Method.Owner: AssemblyOwner.Application }])
        {
            earlier = Array.ConvertAll(earlier, frame => frame with { IsBeforeResumption = true });
        }

        var chain = new Chain([.. frames, .. earlier], frames.Length, resumedDepth);
        Store(chain, chain.FindAsync(start: 0), depth);
        return chain.Frames;
    }

    /// <summary>Returns all frames of this thread, whether they are callers or not.</summary>
    public CallFrame[] ReadStack() =>
        Array.ConvertAll(new StackTrace(fNeedFileInfo: false).GetFrames(), frame => new CallFrame(Describe(frame), frame.GetILOffset()));

    /// <summary>Contexts that timers and pools have captured still report their changes, which are ignored from now on.</summary>
    public void Dispose() => _isDisposed = true;

    private StackMethod Describe(System.Diagnostics.StackFrame frame)
    {
        if (frame.GetMethod() is not { DeclaringType: { } type } method)
        {
            return StackMethod.Dynamic;
        }

        return _methods.TryGetValue(method, out var known)
            ? known
            : _methods.GetOrAdd(method, new StackMethod(method, type, _owners.Get(type.Assembly)));
    }

    /// <summary>A method also inherits the value of its caller, which says nothing about the calls in between.</summary>
    private CallFrame[] Recall(StackMethod resumed, int depth)
    {
        if (_current.Value is not { Chain: var chain } call)
        {
            return [];
        }

        // Since the method has resumed, one of its callees may have replaced its value.
        if (call.IsOnThisStack && chain.ResumedDepth == depth && chain.Frames[chain.StackLength - 1].Method == resumed)
        {
            return chain.Frames[chain.StackLength..];
        }

        return chain.Frames[call.Index].Method == resumed ? chain.Frames[(call.Index + 1)..] : [];
    }

    private void Store(Chain chain, int index, int depth)
    {
        if (index < 0)
        {
            return;
        }

        if (_current.Value is { IsOnThisStack: true } replaced)
        {
            replaced.Leave();
        }

        _current.Value = new AsyncCall(chain, index, depth);
    }

    private void OnChanged(AsyncLocalValueChangedArgs<AsyncCall?> change)
    {
        if (_isDisposed || !change.ThreadContextChanged || change.PreviousValue is not { IsOnThisStack: true } call)
        {
            return;
        }

        try
        {
            var caller = call.Chain.FindAsync(call.Index + 1);
            if (caller < 0)
            {
                call.Leave();
                return;
            }

            // The context also changes while the method runs a continuation of somebody else. Only the stack tells that from a return.
            var depth = ReadStack().Count(frame => frame.Method.IsAsync);
            if (depth < call.Depth)
            {
                call.Leave();
            }

            if (depth == call.Depth - 1)
            {
                Store(call.Chain, caller, depth);
            }
        }
        catch (Exception e)
        {
            // An exception from this handler would end the process.
            call.Leave();
            HookBoundary.Warn(SiteSource.Purpose, e);
        }
    }

    /// <param name="Frames">The callers, the innermost first.</param>
    /// <param name="StackLength">How many of them were on the stack. The others are recalled.</param>
    /// <param name="ResumedDepth">The <see cref="AsyncCall.Depth"/> of the outermost async method that was on the stack.</param>
    private sealed record Chain(CallFrame[] Frames, int StackLength, int ResumedDepth)
    {
        /// <summary>Methods beyond the application's code have no caller that is worth keeping.</summary>
        private readonly int _end =
            Math.Min(StackLength, Array.FindLastIndex(Frames, frame => frame.Method.Owner == AssemblyOwner.Application) + 1);

        /// <returns>The index of the next async method that needs its callers; -1 for none.</returns>
        public int FindAsync(int start) => Array.FindIndex(Frames, start, _end - start, frame => frame.Method.IsAsync);
    }

    /// <summary>One call of an async method.</summary>
    private sealed class AsyncCall(Chain chain, int index, int depth)
    {
        private volatile Thread? _thread = Thread.CurrentThread;

        public Chain Chain => chain;

        /// <summary>Its place in the chain.</summary>
        public int Index => index;

        /// <summary>The number of async methods on the thread's stack, up to and including it.</summary>
        public int Depth => depth;

        /// <summary>Whether it has neither returned nor awaited since the chain was taken on this thread.</summary>
        public bool IsOnThisStack => _thread == Thread.CurrentThread;

        public void Leave() => _thread = null;
    }
}
