using Armadillo.Testing.Adapters;
using TUnit.Core.Hooks;
using TUnit.Core.Interfaces;

namespace Armadillo.Testing.TUnit;

/// <summary>Runs a <c>[Before(Class)]</c> or <c>[After(Class)]</c> method in the scope of its class.</summary>
/// <param name="hook">The method.</param>
/// <param name="inner">The executor that it would have had.</param>
internal sealed class ClassHookExecutor(HookMethod hook, IHookExecutor inner) : GenericAbstractExecutor
{
    public static void Wrap(HookRegisteredContext context)
    {
        var hook = context.HookMethod;
        var inner = context.HookExecutor ?? hook.HookExecutor;
        if (hook is BeforeClassHookMethod or AfterClassHookMethod && inner is not ClassHookExecutor
            && ArmadilloTestsAttribute.Runs.FindScope(hook.MethodInfo.Class.Type) is not null)
        {
            context.HookExecutor = new ClassHookExecutor(hook, inner);
        }
    }

    protected override async ValueTask ExecuteAsync(Func<ValueTask> action)
    {
        var context = ClassHookContext.Current!;
        var scope = ArmadilloTestsAttribute.Runs.FindScope(context.ClassType);
        var isTearDown = hook is AfterClassHookMethod;
        if (isTearDown)
        {
            scope?.BeginTearDown();
        }

        SetUpScope.Follow(() => scope);
        scope?.BeginCode();
        var execution = isTearDown
            ? inner.ExecuteAfterClassHook(hook.MethodInfo, context, action)
            : inner.ExecuteBeforeClassHook(hook.MethodInfo, context, action);
        await execution.ConfigureAwait(false);
    }
}
