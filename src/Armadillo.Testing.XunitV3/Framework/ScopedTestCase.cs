using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Xunit;
using Xunit.Sdk;
using Xunit.v3;

namespace Armadillo.Testing.XunitV3.Framework;

/// <summary>
/// A test case that runs each of its tests in a scope. In all other respects it is the test case that it wraps. It is a proxy,
/// because the interface has different members in each version of xUnit.
/// </summary>
internal class ScopedTestCase : DispatchProxy
{
    private IXunitTestCase _inner = null!;
    private AssemblyRun _run = null!;

    public static IXunitTestCase Wrap(IXunitTestCase inner, AssemblyRun run)
    {
        var proxy = Create<ISelfExecutingXunitTestCase, ScopedTestCase>();
        var scoped = (ScopedTestCase)(object)proxy;
        scoped._inner = inner;
        scoped._run = run;
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        targetMethod!.DeclaringType == typeof(ISelfExecutingXunitTestCase) && targetMethod.Name == nameof(ISelfExecutingXunitTestCase.Run)
            ? new ValueTask<RunSummary>(RunAsync(new TestCaseRunArguments(args!)))
            : targetMethod.Invoke(_inner, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);

    private async Task<RunSummary> RunAsync(TestCaseRunArguments arguments)
    {
        // A fixture that starts its servers itself has failed already, without the tool.
        if (arguments.Aggregator.HasExceptions && arguments.ExplicitOption.Selects(_inner)
            && AssemblyRun.FindMissingTool(_inner.TestClass.Class, _inner.TestMethod.Method) is { } reason)
        {
            XunitRunnerHelper.SkipTestCases(arguments.MessageBus, arguments.CancellationTokenSource, [_inner], reason);
            return new RunSummary { Total = 1, Skipped = 1 };
        }

        // Only xUnit's own way of running a test case is replaced. Test cases of other libraries run themselves.
        if (_inner is ISelfExecutingXunitTestCase selfRunning)
        {
            return await SelfRunningTestCase.RunAsync(selfRunning, _run, arguments).ConfigureAwait(true);
        }

        var tests = arguments.Aggregator.HasExceptions ? null : await CreateTestsAsync().ConfigureAwait(true);
        return tests is null
            ? await arguments.RunUnscopedAsync(_inner).ConfigureAwait(true)
            : await ScopedTestCaseRunner.RunAsync(_run, _inner, tests, arguments).ConfigureAwait(true);
    }

    private async ValueTask<IReadOnlyCollection<IXunitTest>?> CreateTestsAsync()
    {
        try
        {
            return await _inner.CreateTests().ConfigureAwait(true);
        }
        catch (Exception)
        {
            // For example, theory data that throws. xUnit gets the same exception again and reports it itself.
            return null;
        }
    }
}

#if XUNIT4
/// <summary>Runs the tests of a test case, each in its scope.</summary>
internal sealed class ScopedTestCaseRunner : XunitTestCaseRunnerBase<ScopedTestCaseRunner.Context, IXunitTestCase, IXunitTest>
{
    public static async ValueTask<RunSummary> RunAsync(AssemblyRun run, IXunitTestCase testCase, IReadOnlyCollection<IXunitTest> tests, TestCaseRunArguments arguments)
    {
        var context = new Context(run, testCase, tests, arguments);
        await using (context.ConfigureAwait(true))
        {
            await context.InitializeAsync().ConfigureAwait(true);
            return await new ScopedTestCaseRunner().Run(context).ConfigureAwait(true);
        }
    }

    internal sealed class Context(AssemblyRun run, IXunitTestCase testCase, IReadOnlyCollection<IXunitTest> tests, TestCaseRunArguments arguments)
        : XunitTestCaseRunnerBaseContext<IXunitTestCase, IXunitTest>(
            testCase,
            tests,
            arguments.ExplicitOption,
            arguments.MessageBus,
            arguments.Aggregator,
            testCase.TestCaseDisplayName,
            testCase.SkipReason,
            arguments.CancellationTokenSource,
            arguments.ParallelMode,
            arguments.Scheduler,
            arguments.ConstructorArguments,
            arguments.Fixtures)
    {
        /// <summary>
        /// A test takes its place among the parallel ones before its servers. Otherwise all places could be taken by tests that wait for
        /// the servers of one that has none.
        /// </summary>
        public override ValueTask<RunSummary> RunTest(IXunitTest test)
        {
            if (arguments.ParallelMode != ParallelMode.All)
            {
                return RunInScope(test, arguments.ParallelMode);
            }

            return test.DisableParallelization
                ? arguments.Scheduler.RunSequentialTask(() => RunInScope(test, ParallelMode.None), CancellationTokenSource.Token)
                : arguments.Scheduler.RunParallelTask(() => RunInScope(test, ParallelMode.None), CancellationTokenSource.Token);
        }

        private ValueTask<RunSummary> RunInScope(IXunitTest test, ParallelMode parallelMode) => new ScopedTestRunner(run).RunAsync(
            new ScopedTestContext(
                run.IsDebugging ? TestWithoutTimeout.Wrap(test) : test,
                ExplicitOption,
                MessageBus,
                Aggregator.Clone(),
                CancellationTokenSource,
                parallelMode,
                arguments.Scheduler,
                BeforeAfterTestAttributes,
                new ScopedArguments(test.TestCase.TestClass, ConstructorArguments),
                CaseFixtureMappings));
    }
}
#else
/// <summary>Runs the tests of a test case, each in its scope.</summary>
internal sealed class ScopedTestCaseRunner(AssemblyRun run) : XunitTestCaseRunner
{
    public static ValueTask<RunSummary> RunAsync(AssemblyRun run, IXunitTestCase testCase, IReadOnlyCollection<IXunitTest> tests, TestCaseRunArguments arguments) =>
        new ScopedTestCaseRunner(run).Run(
            testCase,
            tests,
            arguments.MessageBus,
            arguments.Aggregator,
            arguments.CancellationTokenSource,
            testCase.TestCaseDisplayName,
            testCase.SkipReason,
            arguments.ExplicitOption,
            arguments.ConstructorArguments);

    protected override ValueTask<RunSummary> RunTest(XunitTestCaseRunnerContext ctxt, IXunitTest test) => new ScopedTestRunner(run).RunAsync(new ScopedTestContext(
        run.IsDebugging ? TestWithoutTimeout.Wrap(test) : test, ctxt.MessageBus, ctxt.ExplicitOption, ctxt.Aggregator.Clone(), ctxt.CancellationTokenSource, ctxt.BeforeAfterTestAttributes, new ScopedArguments(test.TestCase.TestClass, ctxt.ConstructorArguments)));
}
#endif

/// <summary>
/// Runs a test in its scope, which begins before the test class is created and ends after it is disposed. Stays in xUnit's
/// synchronization context, because that limits the number of tests that run in parallel.
/// </summary>
internal sealed class ScopedTestRunner(AssemblyRun run) : XunitTestRunnerBase<ScopedTestContext, IXunitTest>
{
    public async ValueTask<RunSummary> RunAsync(ScopedTestContext context)
    {
        await using (context.ConfigureAwait(true))
        {
            await context.InitializeAsync().ConfigureAwait(true);
            return await Run(context).ConfigureAwait(true);
        }
    }

    protected override async ValueTask<TimeSpan> RunTest(ScopedTestContext ctxt)
    {
        var testRun = new XunitTestRun(ctxt.Test, TestContext.Current);
        var scope = await run.BeginAsync(
            testRun, ctxt.Test.TestCase.TestClass.Class, ctxt.ConstructorArguments, ctxt.Test.TestCase.TestMethod.Method.GetCustomAttributes<RequirementAttribute>()).ConfigureAwait(true);
        ctxt.Scope = scope;
        scope.Enter();
        var duration = await ctxt.Aggregator.RunAsync(() => RunInScopeAsync(ctxt, scope), TimeSpan.Zero).ConfigureAwait(true);
        var failure = ctxt.Aggregator.ToException();
        var outcome = failure is null ? TestOutcome.Passed : ctxt.GetSkipReason(failure) is null ? TestOutcome.Failed : TestOutcome.Skipped;
        var problems = await scope.EndAsync(outcome, failure).ConfigureAwait(true);
        if (failure is not null && problems.Any(problem => problem is InstanceCrashedException && problem.InnerException == failure))
        {
            ctxt.Aggregator.Clear();
        }

        if (failure is not null && scope.ReasonToIgnoreFailures is { } reason)
        {
            ctxt.Aggregator.Clear();
            if (problems.Count == 0)
            {
                ctxt.Aggregator.Add(outcome == TestOutcome.Skipped ? failure : new TestSkippedException($"{reason} {failure.Message}"));
            }
        }

        foreach (var problem in problems)
        {
            ctxt.Aggregator.Add(problem);
        }

        return duration;
    }

    private ValueTask<TimeSpan> RunInScopeAsync(ScopedTestContext ctxt, TestScope scope)
    {
        ctxt.Arguments.Complete(scope);
        return base.RunTest(ctxt);
    }

    protected override async ValueTask<(object? Instance, SynchronizationContext? SyncContext, ExecutionContext? ExecutionContext)> CreateTestClassInstance(ScopedTestContext ctxt)
    {
        try
        {
            return await base.CreateTestClassInstance(ctxt).ConfigureAwait(true);
        }
        catch (TestPipelineException) when (ctxt.Arguments.Error is not null)
        {
            // xUnit's activator says what is missing, but not how to fix it.
            throw ctxt.Arguments.Error!;
        }
    }

#if !XUNIT4
    protected override object? InvokeTestMethod(ScopedTestContext ctxt, object? testClassInstance) =>
        ctxt.RunBody(() => base.InvokeTestMethod(ctxt, testClassInstance));
#endif
}

/// <summary>xUnit's context of a running test, with the test's scope.</summary>
internal sealed class ScopedTestContext(
    IXunitTest test,
#if XUNIT4
    ExplicitOption explicitOption,
    IMessageBus messageBus,
    ExceptionAggregator aggregator,
    CancellationTokenSource cancellationTokenSource,
    ParallelMode parallelMode,
    ExecutionScheduler scheduler,
    IReadOnlyCollection<IBeforeAfterTestAttribute> beforeAfterAttributes,
    ScopedArguments arguments,
    FixtureMappingManager fixtures)
    : XunitTestRunnerContext(test, explicitOption, messageBus, aggregator, cancellationTokenSource, parallelMode, scheduler, beforeAfterAttributes, arguments.Values, fixtures)
#else
    IMessageBus messageBus,
    ExplicitOption explicitOption,
    ExceptionAggregator aggregator,
    CancellationTokenSource cancellationTokenSource,
    IReadOnlyCollection<IBeforeAfterTestAttribute> beforeAfterAttributes,
    ScopedArguments arguments)
    : XunitTestRunnerContext(test, messageBus, explicitOption, aggregator, cancellationTokenSource, beforeAfterAttributes, arguments.Values)
#endif
{
    /// <summary>Set while the test has its topologies.</summary>
    public TestScope? Scope { get; set; }

    public ScopedArguments Arguments => arguments;

    public override string? GetSkipReason(Exception? exception)
    {
        // xUnit wraps what a fixture throws.
        var cause = exception is TestPipelineException ? exception.InnerException : exception;
        return TestSkippedException.Skips(cause) ? cause!.Message : base.GetSkipReason(exception);
    }

#if XUNIT4
    protected override object? InvokeTestMethod(object? testClassInstance) => RunBody(() => base.InvokeTestMethod(testClassInstance));
#endif

    /// <summary>Runs the body of the test, and lets a crash end it.</summary>
    public object? RunBody(Func<object?> invoke)
    {
        Scope!.CheckSetUp();
        var result = invoke();
        return AsyncUtility.TryConvertToValueTask(result) is { } body
            ? Scope.WaitForBodyAsync(body.AsTask(), TestContext.Current.CancelCurrentTest)
            : result;
    }
}

/// <summary>
/// The constructor arguments of one test: a copy, because xUnit shares its own among the tests of a class. The scope of the test
/// supplies those for which xUnit has no fixture.
/// </summary>
internal sealed class ScopedArguments(IXunitTestClass testClass, object?[] arguments)
{
    public object?[] Values { get; } = [.. arguments];

    /// <summary>Why an argument could not be supplied; null when all were.</summary>
    public TestServiceException? Error { get; private set; }

    /// <summary>Supplies what is missing. What the scope does not have stays missing, because an activator of the user may have it.</summary>
    public void Complete(TestScope scope)
    {
        var parameters = testClass.Constructors is { Count: 1 } constructors ? constructors.Single().GetParameters() : [];
        for (var i = 0; i < Values.Length; i++)
        {
            if (Values[i] is Missing)
            {
                try
                {
                    Values[i] = scope.Resolve(parameters[i].ParameterType);
                }
                catch (TestServiceException e)
                {
                    Error ??= e;
                }
            }
        }
    }
}

/// <summary>A test without a time limit. In all other respects it is the test that it wraps.</summary>
internal class TestWithoutTimeout : DispatchProxy
{
    private IXunitTest _inner = null!;

    public static IXunitTest Wrap(IXunitTest inner)
    {
        var proxy = Create<IXunitTest, TestWithoutTimeout>();
        ((TestWithoutTimeout)(object)proxy)._inner = inner;
        return proxy;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => targetMethod!.Name == $"get_{nameof(IXunitTest.Timeout)}"
        ? 0
        : targetMethod.Invoke(_inner, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
}

/// <summary>Selects the test cases with something to run: xUnit omits skipped ones, and explicit ones unless it is asked for them.</summary>
internal static class ExplicitOptionExtensions
{
    public static bool Selects(this ExplicitOption option, IXunitTestCase testCase)
    {
        var isSkipped = testCase is { SkipReason: not null, SkipUnless: null, SkipWhen: null };
        return !isSkipped && option switch
        {
            ExplicitOption.Only => testCase.Explicit,
            ExplicitOption.Off => !testCase.Explicit,
            _ => true,
        };
    }
}
