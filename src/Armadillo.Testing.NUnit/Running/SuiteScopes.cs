using Armadillo.Testing.Adapters;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Execution;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>Gives each test class and each <c>SetUpFixture</c> a scope, and reports its phases.</summary>
internal static class SuiteScopes
{
    /// <param name="context">The context of the assembly, from which NUnit copies all others.</param>
    /// <param name="run">Its run.</param>
    public static void Create(TestExecutionContext context, AssemblyRun run)
    {
        Create(context.CurrentTest, parent: null, run, context.CurrentTest.TestCaseCount);
        context.Dispatcher = DispatcherProxy.Wrap(context.Dispatcher, new Dispatcher(context.Dispatcher, run).Dispatch);
        SetUpScope.DefaultFinder = static () => TestTree.FindScope(TestExecutionContext.CurrentContext.CurrentTest);
    }

    private static void Create(ITest test, SetUpScope? parent, AssemblyRun run, int testCount)
    {
        var scope = parent;
        if (test is TestSuite { TypeInfo: { } type } suite and (TestFixture or SetUpFixture))
        {
            scope = new SetUpScope(run, parent, new SetUpDescription(type.Name, type.Type)
            {
                IsClass = suite is TestFixture,
                IsWholeRun = suite is SetUpFixture && suite.TestCaseCount == testCount,
                Methods = [.. suite.OneTimeSetUpMethods.Select(method => Identify(method, suite))],
            });
            TestTree.SetScope(suite, scope);
            SkippingMethod.Wrap(suite.SetUpMethods);
            MissingTools.WrapOneTimeMethods(suite);
            Announce(suite.OneTimeSetUpMethods, isTearDown: false);
            Announce(suite.OneTimeTearDownMethods, isTearDown: true);
        }

        foreach (var child in test.Tests)
        {
            Create(child, scope, run, testCount);
        }
    }

    /// <summary>Suites whose classes get different arguments do not have the same set-up.</summary>
    private static string Identify(IMethodInfo method, TestSuite suite) =>
        $"{method.MethodInfo.DeclaringType}.{method.Name}({string.Join(", ", suite.Arguments)})";

    /// <summary>NUnit has no hook before these methods that applies to every class, so they are replaced in its array.</summary>
    private static void Announce(IMethodInfo[] methods, bool isTearDown)
    {
        for (var index = 0; index < methods.Length; index++)
        {
            if (methods[index] is not AnnouncedMethod)
            {
                methods[index] = new AnnouncedMethod(new SkippingMethod(methods[index]), isTearDown);
            }
        }
    }

    /// <summary>A one-time method. Suites of one class may share it, so it looks up the scope at each call.</summary>
    private sealed class AnnouncedMethod(IMethodInfo inner, bool isTearDown)
        : MethodWrapper(inner.TypeInfo.Type, inner.MethodInfo), IMethodInfo
    {
        object? IMethodInfo.Invoke(object? fixture, params object?[]? args)
        {
            var suite = TestExecutionContext.CurrentContext.CurrentTest;
            var scope = TestTree.GetScope(suite);
            if (isTearDown)
            {
                scope?.BeginTearDown();
            }

            if (scope is not null && FindSkipReason(suite, scope) is { } reason)
            {
                // A teardown has nothing to undo. NUnit awaits the result of an asynchronous one.
                return isTearDown ? Task.CompletedTask : throw new IgnoreException(reason);
            }

            scope?.BeginCode();
            return inner.Invoke(fixture, args);
        }

        /// <summary>Decides once for a class, before the first of its one-time methods.</summary>
        private string? FindSkipReason(Test suite, SetUpScope scope) => TestTree.GetSkipReason(suite, () =>
        {
            var ownFixtures = (suite.TypeInfo as TestClassTypeInfo)?.Class.Fixtures ?? [];
            return suite is TestFixture && !isTearDown
                ? scope.FindSkipReason(ownFixtures.Concat(TestTree.GetEnclosingFixtures(suite)))
                : null;
        });
    }

    /// <summary>
    /// NUnit dispatches the children of a suite right after its set-up, and its teardown after the last of them. A scope must not hold
    /// servers while its next work item is in a queue, because all workers may be waiting for those servers.
    /// </summary>
    private sealed class Dispatcher(IWorkItemDispatcher inner, AssemblyRun run)
    {
        private readonly ClassQueue _classes = new(inner, run);

        public void Dispatch(WorkItem work)
        {
            var isTearDown = work is CompositeWorkItem.OneTimeTearDownWorkItem;
            var around = TestTree.FindScope(isTearDown ? work.Test : work.Test.Parent);
            var own = TestTree.GetScope(work.Test);
            if (around is not null && (IsQueued(work) || (own is not null && !isTearDown)))
            {
                around.Access = SetUpAccess.SetUpOnly;
                around.EndSetUp();
            }

            if (isTearDown)
            {
                // NUnit gets here from the event with which the last child reports its end, before the handler below is called.
                foreach (var child in work.Test.Tests)
                {
                    TestTree.GetScope(child)?.End();
                }

                own?.BeginTearDown();
                if (work.Test.Fixture is IDisposable or IAsyncDisposable)
                {
                    // Nothing announces the disposal. NUnit runs a teardown before any other work that is waiting.
                    own?.BeginCode();
                }
            }
            else if (own is not null)
            {
                work.Completed += (_, _) => own.End();
                MissingTools.ConstructOrIgnore(work.Test);
            }

            _classes.Dispatch(work);
        }

        private bool IsQueued(WorkItem work) =>
            inner.LevelOfParallelism > 0 && work.ExecutionStrategy != ParallelExecutionStrategy.Direct;
    }
}
