using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using NUnit.Framework.Internal.Execution;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>
/// Replaces <c>Dispatch</c> of NUnit's dispatcher, and forwards all other members. The interface is implemented at run time, because it
/// depends on the version: NUnit 4 has <c>CancelRun(bool)</c>, and NUnit 5 has <c>CancelRun()</c>.
/// </summary>
[SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives a class from this one.")]
internal class DispatcherProxy : DispatchProxy
{
    private IWorkItemDispatcher _inner = null!;
    private Action<WorkItem> _dispatch = null!;

    public static IWorkItemDispatcher Wrap(IWorkItemDispatcher inner, Action<WorkItem> dispatch)
    {
        var dispatcher = Create<IWorkItemDispatcher, DispatcherProxy>();
        var proxy = (DispatcherProxy)dispatcher;
        proxy._inner = inner;
        proxy._dispatch = dispatch;
        return dispatcher;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        ArgumentNullException.ThrowIfNull(targetMethod);
        if (targetMethod.Name == nameof(IWorkItemDispatcher.Dispatch) && args is [WorkItem work])
        {
            _dispatch(work);
            return null;
        }

        return targetMethod.Invoke(_inner, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
    }
}
