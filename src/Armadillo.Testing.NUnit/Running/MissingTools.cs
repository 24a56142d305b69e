using Armadillo.Testing.Adapters;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>
/// Skips a suite whose tests all lack a tool, if its one-time code fails. That code still runs, because it may install the tool.
/// </summary>
internal static class MissingTools
{
    /// <summary>Replaces the one-time methods of such a suite in NUnit's arrays.</summary>
    public static void WrapOneTimeMethods(TestSuite suite)
    {
        if (FindSkipReason(suite) is not null)
        {
            Wrap(suite.OneTimeSetUpMethods, isTearDown: false);
            Wrap(suite.OneTimeTearDownMethods, isTearDown: true);
        }
    }

    /// <summary>Creates the class of such a suite just before NUnit would, which has no hook around a constructor.</summary>
    public static void ConstructOrIgnore(Test suite)
    {
        var hasOneInstance = suite is SetUpFixture or TestFixture { LifeCycle: LifeCycle.SingleInstance };
        if (!hasOneInstance || suite is not { RunState: RunState.Runnable, TypeInfo: { IsStaticClass: false } type })
        {
            return;
        }

        if (type is TestClassTypeInfo || FindSkipReason(suite) is null)
        {
            return;
        }

        using var context = new TestExecutionContext.IsolatedContext();
        TestExecutionContext.CurrentContext.CurrentTest = suite;
        try
        {
            suite.Fixture ??= type.Construct(suite.Arguments);
        }
        catch (Exception)
        {
            // If the tool is there by now, NUnit calls the constructor again, and reports its exception.
            if (FindSkipReason(suite) is { } reason)
            {
                suite.RunState = RunState.Ignored;
                suite.Properties.Set(PropertyNames.SkipReason, reason);
            }
        }
    }

    /// <summary>Runs one-time code of a suite, and turns its failure into a skip if each test still lacks a tool.</summary>
    public static T RunOrIgnore<T>(ITest suite, Func<T> code)
    {
        try
        {
            return code();
        }
        catch (Exception) when (FindSkipReason(suite) is { } reason)
        {
            throw new IgnoreException(reason);
        }
    }

    /// <summary>Returns the reason of the first test if each test below lacks a tool, and otherwise null.</summary>
    private static string? FindSkipReason(ITest test)
    {
        if (!test.IsSuite)
        {
            return TestClass.FindTestFixture(test) is { } fixture
                ? AssemblyRun.FindMissingTool(fixture.TypeInfo.Type, test.Method?.MethodInfo)
                : null;
        }

        var reasons = test.Tests.Select(FindSkipReason).TakeWhile(reason => reason is not null).ToList();
        return reasons.Count == test.Tests.Count ? reasons.FirstOrDefault() : null;
    }

    private static void Wrap(IMethodInfo[] methods, bool isTearDown)
    {
        for (var index = 0; index < methods.Length; index++)
        {
            methods[index] = new OneTimeMethod(methods[index], isTearDown);
        }
    }

    private sealed class OneTimeMethod(IMethodInfo inner, bool isTearDown)
        : MethodWrapper(inner.TypeInfo.Type, inner.MethodInfo), IMethodInfo
    {
        object? IMethodInfo.Invoke(object? fixture, params object?[]? args)
        {
            var context = TestExecutionContext.CurrentContext;
            try
            {
                return inner.Invoke(fixture ?? context.CurrentTest.Fixture, args) switch
                {
                    Task task => AwaitAsync(task, context),
                    ValueTask task => AwaitAsync(task.AsTask(), context),
                    var result => result,
                };
            }
            catch (Exception) when (FindSkipReason(context.CurrentTest) is { } reason)
            {
                Ignore(context, reason);
                return Task.CompletedTask;
            }
        }

        private static async Task DisposeAsync(object? instance)
        {
            if (instance is IAsyncDisposable disposable)
            {
                await disposable.DisposeAsync().ConfigureAwait(false);
            }
            else
            {
                (instance as IDisposable)?.Dispose();
            }
        }

        private async Task AwaitAsync(Task method, TestExecutionContext context)
        {
            try
            {
                await method.ConfigureAwait(false);
            }
            catch (Exception) when (FindSkipReason(context.CurrentTest) is { } reason)
            {
                Ignore(context, reason);
            }
        }

        private void Ignore(TestExecutionContext context, string reason)
        {
            // At the teardown, the tests have been skipped already.
            if (isTearDown)
            {
                return;
            }

            // The disposal of a class that was only partly set up may throw, which in NUnit's hands would fail the run.
            var instance = context.TestObject;
            context.TestObject = null;
            Blocking.Wait(async () => await DisposeAsync(instance).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing));
            throw new IgnoreException(reason);
        }
    }
}
