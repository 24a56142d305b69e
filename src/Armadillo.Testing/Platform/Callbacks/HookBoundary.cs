using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using Armadillo.Testing.Native;

namespace Armadillo.Testing.Callbacks;

/// <summary>
/// Runs the listeners and hooks of this library that are called inside a call of the user. An error in one becomes a warning, and the
/// call goes on. Crashes, cancellations and deliberate refusals still reach the caller.
/// </summary>
/// <remarks>
/// Register an <see cref="ActivityListener"/> with <see cref="Listen"/>, and run any other callback through <see cref="Run"/>. If a verdict
/// depends on the hook, add a gap when <see cref="Run"/> returns false. <c>ArchitectureTests</c> lists the files that register listeners.
/// <para>
/// Some hooks have no boundary. The handlers of <c>FirstChanceException</c> and of a container's <c>Stopping</c> only update a collection
/// or a counter, and so does the listener of <c>PooledConnections</c>. The message handlers of the library's HTTP clients, and
/// <c>RestartableService</c>, perform the call itself, so their exceptions are its result. <c>StartupHook</c> cannot load this assembly, so
/// it catches its errors itself, and writes the warning to the application's log.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class HookBoundary
{
    private const string RefusalKey = "Armadillo.Testing.Refusal";

    /// <summary>Static, because the listeners of .NET belong to the process, and have no way to a service container.</summary>
    private static readonly ConcurrentDictionary<string, bool> _warnings = [];

    /// <summary>The warnings that this process has shown. A hook can run at every query, so each is shown once.</summary>
    internal static ICollection<string> Warnings => _warnings.Keys;

    /// <summary>Runs a hook.</summary>
    /// <param name="purpose">Completes the sentence "the library could not", for example <c>record a request</c>.</param>
    /// <param name="hook">The hook.</param>
    /// <returns>False when it has failed.</returns>
    public static bool Run(string purpose, Action hook)
    {
        ArgumentNullException.ThrowIfNull(hook);
        try
        {
            hook();
            return true;
        }
        catch (Exception e) when (!IsDeliberate(e))
        {
            Warn(purpose, e);
            return false;
        }
    }

    /// <summary>Puts the callbacks of a listener behind the boundary, and registers it.</summary>
    /// <param name="purpose">Completes the sentence "the library could not".</param>
    /// <param name="listener">The listener, which samples with <see cref="ActivityListener.Sample"/>. The caller disposes it.</param>
    public static void Listen(string purpose, ActivityListener listener)
    {
        ArgumentNullException.ThrowIfNull(listener);
        if (listener.ShouldListenTo is { } shouldListenTo)
        {
            listener.ShouldListenTo = source => Get(purpose, () => shouldListenTo(source), fallback: false);
        }

        if (listener.Sample is { } sample)
        {
            listener.Sample = (ref options) => Sample(purpose, sample, ref options);
        }

        if (listener.ActivityStarted is { } onStarted)
        {
            listener.ActivityStarted = activity => Run(purpose, () => onStarted(activity));
        }

        if (listener.ActivityStopped is { } onStopped)
        {
            listener.ActivityStopped = activity => Run(purpose, () => onStopped(activity));
        }

        ActivitySource.AddActivityListener(listener);
    }

    /// <summary>Returns the result of a hook, or the fallback when it has failed.</summary>
    internal static T Get<T>(string purpose, Func<T> hook, T fallback)
    {
        var result = fallback;
        Run(purpose, () => result = hook());
        return result;
    }

    /// <inheritdoc cref="Run"/>
    internal static async Task<bool> RunAsync(string purpose, Func<Task> hook)
    {
        try
        {
            await hook().ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (!IsDeliberate(e))
        {
            Warn(purpose, e);
            return false;
        }
    }

    /// <summary>Returns an observer of diagnostic events whose callback is behind the boundary.</summary>
    internal static IObserver<T> Observe<T>(string purpose, Action<T> onNext) => new Observer<T>(purpose, onNext);

    /// <summary>Marks an exception of a general type as meant for the user, so that it passes the boundary.</summary>
    internal static T AsRefusal<T>(T exception)
        where T : Exception
    {
        exception.Data[RefusalKey] = true;
        return exception;
    }

    /// <summary>Reports the error of a hook that must catch everything itself, because any exception would end the process.</summary>
    internal static void Warn(string purpose, Exception error)
    {
        // The message is left out, because it may quote a secret, and no topology is at hand to hide that.
        var cause = error.GetBaseException();
        var place = cause.TargetSite is { DeclaringType: { } type } method ? $" in {type.Name}.{method.Name}" : "";
        var warning = $"[armadillo] warning: the library could not {purpose} ({cause.GetType().Name}{place}). Your code went on.";
        if (_warnings.TryAdd(warning, true))
        {
            ConsoleLine.WriteAlways(warning);
        }
    }

    /// <summary>The public exceptions of the core and of sweeps describe the user's servers or settings, and never our own error.</summary>
    internal static bool IsDeliberate(Exception error)
    {
        if (error is OperationCanceledException cancellation)
        {
            return cancellation.CancellationToken.IsCancellationRequested;
        }

        var type = error.GetType();
        var isPublicInCore = type.IsPublic && type.Assembly == typeof(HookBoundary).Assembly;
        return isPublicInCore || error is IExplainedFailure || error.Data.Contains(RefusalKey);
    }

    private static ActivitySamplingResult Sample(
        string purpose, SampleActivity<ActivityContext> sample, ref ActivityCreationOptions<ActivityContext> options)
    {
        try
        {
            return sample(ref options);
        }
        catch (Exception e) when (!IsDeliberate(e))
        {
            Warn(purpose, e);
            return ActivitySamplingResult.None;
        }
    }

    private sealed class Observer<T>(string purpose, Action<T> onNext) : IObserver<T>
    {
        public void OnNext(T value) => Run(purpose, () => onNext(value));

        public void OnCompleted()
        {
        }

        public void OnError(Exception error)
        {
        }
    }
}
