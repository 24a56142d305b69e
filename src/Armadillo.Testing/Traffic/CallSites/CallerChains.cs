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
/// <para>
/// Runtime async methods differ. One that returns reports the change while it is still on the stack. Several that suspend together report
/// one change, so those in the middle get no value. Such a method takes the chain from its callee, which resumes it on the same thread.
/// </para>
/// </remarks>
internal sealed class CallerChains : IDisposable
{
    private readonly AssemblyOwners _owners = new();
    private readonly ConcurrentDictionary<MethodBase, StackMethod> _methods = [];
    private readonly AsyncLocal<AsyncCall?> _current;
    private volatile bool _isDisposed;

    [ThreadStatic]
    private static Handoff? _handoff;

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
        var earlier = frames is [.., { Method: { IsAsync: true } resumed }] ? Recall(resumed, resumedDepth) ?? TakeOver(resumed) : [];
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

    /// <summary>Returns the callers of a runtime async method that its callee has just resumed.</summary>
    private static CallFrame[] TakeOver(StackMethod resumed)
    {
        // The context tells the caller of that callee from other work that the thread has turned to.
        if (!resumed.IsRuntimeAsync || _handoff is not var (callee, context) || context != ExecutionContext.Capture())
        {
            return [];
        }

        var frames = callee.Chain.Frames;
        var index = Array.FindIndex(frames, callee.Index + 1, frame => frame.Method == resumed || frame.Method.IsStateMachine);
        return index >= 0 && frames[index].Method == resumed ? frames[(index + 1)..] : [];
    }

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
    private CallFrame[]? Recall(StackMethod resumed, int depth)
    {
        if (_current.Value is not { Chain: var chain } call)
        {
            return null;
        }

        // Since the method has resumed, one of its callees may have replaced its value.
        if (call.IsOnThisStack && chain.ResumedDepth == depth && chain.Frames[chain.StackLength - 1].Method == resumed)
        {
            return chain.Frames[chain.StackLength..];
        }

        return chain.Frames[call.Index].Method == resumed ? chain.Frames[(call.Index + 1)..] : null;
    }

    private void Store(Chain chain, int index, int depth, bool isEarly = false)
    {
        if (index < 0)
        {
            return;
        }

        if (_current.Value is { IsOnThisStack: true } replaced)
        {
            replaced.Leave();
        }

        _current.Value = new AsyncCall(chain, index, depth) { IsEarly = isEarly };
    }

    private void OnChanged(AsyncLocalValueChangedArgs<AsyncCall?> change)
    {
        if (_isDisposed || !change.ThreadContextChanged || change.PreviousValue is not { } call)
        {
            return;
        }

        try
        {
            _handoff = call.Method.IsRuntimeAsync ? new Handoff(call, ExecutionContext.Capture()) : null;
            if (call.IsOnThisStack)
            {
                PassOn(call);
            }
        }
        catch (Exception e)
        {
            // An exception from this handler would end the process.
            call.Leave();
            HookBoundary.Warn(SiteSource.Purpose, e);
        }
    }

    /// <summary>Stores the chain for the caller of a method whose value has left the context, if that method has left the stack.</summary>
    private void PassOn(AsyncCall call)
    {
        if (!call.IsEarly && call.Chain.FindAsync(call.Index + 1) < 0)
        {
            call.Leave();
            return;
        }

        // The context also changes while the method runs a continuation of somebody else. Only the stack tells that from a return.
        var stack = ReadStack().Select(frame => frame.Method).SkipWhile(method => method.IsObserver || method.IsContextChange).ToList();
        var depth = stack.Count(method => method.IsAsync);
        var isReturning = depth == call.Depth && stack[0] == call.Method && call.Method.IsRuntimeAsync;
        if (isReturning || depth < call.Depth)
        {
            depth -= isReturning ? 1 : 0;
            call.Leave();
            Store(call.Chain, call.Chain.FindCaller(call.Index, steps: call.Depth - depth), depth, isEarly: isReturning);
        }
        else if (call.IsEarly && depth == call.Depth && stack.Find(method => method.IsAsync || method.IsScheduling) == call.Method)
        {
            call.Leave();
            Store(call.Chain, call.Index, depth);
        }
    }

    /// <summary>A runtime async method that has stopped running on a thread, and the context that the thread has got instead.</summary>
    private sealed record Handoff(AsyncCall Call, ExecutionContext? Context);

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

        /// <returns>The index of the async method that many steps further out; -1 for none, or if a state machine is in between.</returns>
        public int FindCaller(int index, int steps)
        {
            var caller = FindAsync(index + 1);
            if (steps == 1 || caller < 0)
            {
                return caller;
            }

            return Frames[caller].Method.IsRuntimeAsync ? FindCaller(caller, steps - 1) : -1;
        }
    }

    /// <summary>One call of an async method.</summary>
    private sealed class AsyncCall(Chain chain, int index, int depth)
    {
        private volatile Thread? _thread = Thread.CurrentThread;

        public Chain Chain => chain;

        /// <summary>Its place in the chain.</summary>
        public int Index => index;

        public StackMethod Method => chain.Frames[index].Method;

        /// <summary>Whether it was stored before its callee had left the stack, so the runtime may restore the context again.</summary>
        public bool IsEarly { get; init; }

        /// <summary>The number of async methods on the thread's stack, up to and including it.</summary>
        public int Depth => depth;

        /// <summary>Whether it has neither returned nor awaited since the chain was taken on this thread.</summary>
        public bool IsOnThisStack => _thread == Thread.CurrentThread;

        public void Leave() => _thread = null;
    }
}
