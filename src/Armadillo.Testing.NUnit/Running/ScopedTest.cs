using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Diagnostics;
using Armadillo.Testing.Kits;
using NUnit.Framework;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;
using NUnit.Framework.Internal.Commands;

namespace Armadillo.Testing.NUnit.Running;

/// <summary>
/// Runs one attempt at a test in a scope, which begins before NUnit creates and sets up the class and ends after its teardown and
/// disposal: inside <c>Retry</c> and <c>Repeat</c>, outside every timeout.
/// </summary>
/// <param name="repetition">The user's <c>Retry</c> or <c>Repeat</c>: NUnit refuses tests with more than one such attribute.</param>
internal sealed class ScopedTest(IRepeatTest? repetition) : IRepeatTest
{
    public TestCommand Wrap(TestCommand command)
    {
        var attempt = new Command(command);
        return repetition?.Wrap(attempt) ?? attempt;
    }

    private sealed class Command(TestCommand attempt) : DelegatingTestCommand(attempt)
    {
        public override TestResult Execute(TestExecutionContext context)
        {
            var fixture = TestClass.FindTestFixture(context.CurrentTest);
            var testClass = (fixture?.TypeInfo as TestClassTypeInfo)?.Class;
            if (fixture is null || (testClass?.Run ?? TestTree.GetRun(context.CurrentTest)) is not { } assemblyRun)
            {
                return innerCommand.Execute(context);
            }

            using (assemblyRun.Enter())
            {
                var run = new NUnitTestRun(context);
                NUnitTestRun.Current.Value = run;
                try
                {
                    IEnumerable<object?> arguments = [.. testClass?.Arguments ?? fixture.Arguments, .. testClass?.Fixtures ?? [], .. TestTree.GetEnclosingFixtures(context.CurrentTest)];
                    var requirements = context.CurrentTest.Method!.MethodInfo.GetCustomAttributes<RequirementAttribute>();
                    run.Scope = Blocking.Wait(() => assemblyRun.BeginAsync(run, fixture.TypeInfo.Type, [.. arguments.Distinct()], requirements));
                    run.Scope.Enter();
                    ExecuteAttempt(context);
                }
                catch (Exception e) when (TestSkippedException.Skips(e))
                {
                    context.CurrentResult.SetResult(ResultState.Ignored, e.Message);
                }
                catch (Exception e)
                {
                    context.CurrentResult.RecordException(e, FailureSite.SetUp);
                }
                finally
                {
                    NUnitTestRun.Current.Value = null;
                }

                if (run.Scope is { } scope)
                {
                    End(scope, run, context);
                }

                return context.CurrentResult;
            }
        }

        private void ExecuteAttempt(TestExecutionContext context)
        {
            try
            {
                context.CurrentResult = innerCommand.Execute(context);
            }
            catch (Exception e)
            {
                context.CurrentResult.RecordException(e);
            }
        }

        private static void End(TestScope scope, NUnitTestRun run, TestExecutionContext context)
        {
            var outcome = context.CurrentResult.ResultState.Status switch
            {
                TestStatus.Failed => TestOutcome.Failed,
                TestStatus.Skipped or TestStatus.Inconclusive => TestOutcome.Skipped,
                _ => TestOutcome.Passed,
            };

            // Failures of [SetUp], [TearDown] and timeouts are only known as text; Assert.Pass throws, too.
            var failure = outcome == TestOutcome.Failed ? run.BodyException ?? new InvalidOperationException(context.CurrentResult.Message) : null;
            var wasAssertionFailure = context.CurrentResult.ResultState == ResultState.Failure;
            var problems = Blocking.Wait(() => scope.EndAsync(outcome, failure));
            if (failure is not null && problems.FirstOrDefault(problem => problem is InstanceCrashedException && problem.InnerException == failure) is { } crash)
            {
                // What the test saw of it comes second.
                context.CurrentResult.SetResult(ResultState.Error, $"{crash.Message}{Environment.NewLine}The test saw: {context.CurrentResult.Message}", context.CurrentResult.StackTrace);
                problems = [.. problems.Where(problem => problem != crash)];
            }

            if (failure is not null && scope.ReasonToIgnoreFailures is { } reason && problems.Count == 0)
            {
                // The failed assertions of a result cannot be removed.
                var output = context.CurrentResult.Output;
                context.CurrentResult = context.CurrentTest.MakeTestResult();
                context.CurrentResult.OutWriter.Write(output);
                context.CurrentResult.SetResult(ResultState.Ignored, $"{reason} {failure.Message}");
                return;
            }

            foreach (var problem in problems)
            {
                context.CurrentResult.RecordTearDownException(problem);
            }

            if (wasAssertionFailure && problems.All(problem => problem is TestLeftoversException))
            {
                // [Retry] does not repeat errors, and a test that fails early does not clean up.
                context.CurrentResult.SetResult(ResultState.Failure, context.CurrentResult.Message, context.CurrentResult.StackTrace);
            }
        }
    }
}

/// <summary>Remembers the exception of the body, which NUnit keeps only as text, and translates <see cref="TestSkippedException"/>.</summary>
internal sealed class FailureRecorder : IWrapTestMethod
{
    public TestCommand Wrap(TestCommand command) => new Command(command);

    private sealed class Command(TestCommand body) : DelegatingTestCommand(body)
    {
        public override TestResult Execute(TestExecutionContext context)
        {
            if (NUnitTestRun.Current.Value is not { Scope: { } scope } run)
            {
                return innerCommand.Execute(context);
            }

            try
            {
                scope.CheckSetUp();
                return new WatchedBody(scope).Execute(() => innerCommand.Execute(context));
            }
            catch (Exception e)
            {
                run.BodyException = e;

                // Within Assert.Multiple, a failed assertion is only recorded, and the test goes on.
                var hasFailed = context.CurrentResult.AssertionResults.Any(assertion => assertion.Status == AssertionStatus.Failed);
                if (!hasFailed && FindSkipException(e) is { } skip)
                {
                    throw new IgnoreException(skip.Message);
                }

                throw;
            }
        }

        private static TestSkippedException? FindSkipException(Exception? exception)
        {
            while (exception is not (null or TestSkippedException))
            {
                exception = exception.InnerException;
            }

            return (TestSkippedException?)exception;
        }
    }
}

/// <summary>
/// A test method with the adapter's wrappers, as if they were attributes on it. NUnit's other hooks run after the construction of the
/// class, or end before its disposal.
/// </summary>
internal sealed class ScopedMethod(IMethodInfo inner) : MethodWrapper(inner.TypeInfo.Type, inner.MethodInfo), IMethodInfo
{
    T[] IReflectionInfo.GetCustomAttributes<T>(bool inherit)
        where T : class
    {
        var methodAttributes = inner.GetCustomAttributes<T>(inherit);

        // The first one becomes the innermost.
        return typeof(T) == typeof(IRepeatTest) ? [(T)(object)new ScopedTest((IRepeatTest?)methodAttributes.FirstOrDefault()), .. methodAttributes.Skip(1)]
            : typeof(T) == typeof(IWrapTestMethod) ? [(T)(object)new FailureRecorder(), .. methodAttributes.Length > 0 ? methodAttributes : GetClassOrAssemblyAttributes<T>(inherit)]
            : methodAttributes;
    }

    IMethodInfo IMethodInfo.MakeGenericMethod(params Type[] typeArguments) => new ScopedMethod(inner.MakeGenericMethod(typeArguments));

    object? IMethodInfo.Invoke(object? fixture, params object?[]? args) => inner.Invoke(fixture, args);

    /// <summary>NUnit uses these wrappers only for methods without any, but the adapter always adds one.</summary>
    private T[] GetClassOrAssemblyAttributes<T>(bool inherit)
        where T : class
    {
        var classAttributes = inner.TypeInfo.GetCustomAttributes<T>(inherit);
        return classAttributes.Length > 0 ? classAttributes : [.. inner.TypeInfo.Assembly.GetCustomAttributes(inherit).OfType<T>()];
    }
}
