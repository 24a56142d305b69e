using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Testing.Xunit.Framework;

/// <summary>A test case that runs each of its tests in a scope. In all other respects it is the test case that it wraps.</summary>
internal sealed class ScopedTestCase(IXunitTestCase inner, AssemblyRun run) : IXunitTestCase
{
    public IXunitTestCase Inner => inner;

    public AssemblyRun Run => run;

    /// <summary>What is wrong with the assembly's attributes, and fails each test; null when nothing is.</summary>
    public string? SetUpProblem { get; init; }

    public Exception InitializationException => inner.InitializationException;

    public IMethodInfo Method => inner.Method;

    public int Timeout => run.IsDebugging ? 0 : inner.Timeout;

    public string DisplayName => inner.DisplayName;

    public string SkipReason => inner.SkipReason;

    public ISourceInformation SourceInformation
    {
        get => inner.SourceInformation;
        set => inner.SourceInformation = value;
    }

    public ITestMethod TestMethod => inner.TestMethod;

    public object[] TestMethodArguments => inner.TestMethodArguments;

    public Dictionary<string, List<string>> Traits => inner.Traits;

    public string UniqueID => inner.UniqueID;

    public async Task<RunSummary> RunAsync(
        IMessageSink diagnosticMessageSink, IMessageBus messageBus, object[] constructorArguments, ExceptionAggregator aggregator, CancellationTokenSource cancellationTokenSource)
    {
        var skippingBus = new SkippingMessageBus(messageBus);
        var remaining = MissingArgumentErrors.Remove(aggregator);
        if (SetUpProblem is not null)
        {
            remaining.Add(new InvalidOperationException(SetUpProblem));
        }

        // A fixture that starts its servers itself has failed already, without the tool.
        if (remaining.HasExceptions && SetUpProblem is null && inner.SkipReason is null && FindMissingTool() is { } reason)
        {
            var skipping = new XunitTestCaseRunner(
                this, DisplayName, reason, constructorArguments, TestMethodArguments, messageBus, remaining, cancellationTokenSource);
            return await skipping.RunAsync().ConfigureAwait(false);
        }

        // Only xUnit's own runners are replaced. Test cases of other libraries run themselves.
        var summary = inner.GetType() switch
        {
            var type when type == typeof(XunitTestCase) => await new ScopedTestCaseRunner(
                this, DisplayName, SkipReason, constructorArguments, TestMethodArguments, skippingBus, remaining, cancellationTokenSource).RunAsync().ConfigureAwait(false),
            var type when type == typeof(XunitTheoryTestCase) => await new ScopedTheoryTestCaseRunner(
                this, DisplayName, SkipReason, constructorArguments, diagnosticMessageSink, skippingBus, remaining, cancellationTokenSource).RunAsync().ConfigureAwait(false),
            _ => await SelfRunningTestCase.RunAsync(this, diagnosticMessageSink, skippingBus, constructorArguments, remaining, cancellationTokenSource).ConfigureAwait(false),
        };
        summary.Failed -= skippingBus.SkippedCount;
        summary.Skipped += skippingBus.SkippedCount;
        return summary;
    }

    /// <inheritdoc cref="AssemblyRun.FindMissingTool"/>
    public string? FindMissingTool() => TestMethod.TestClass.Class.ToRuntimeType() is { } testClass
        ? AssemblyRun.FindMissingTool(testClass, (TestMethod.Method as IReflectionMethodInfo)?.MethodInfo)
        : null;

    public void Deserialize(IXunitSerializationInfo info) => inner.Deserialize(info);

    public void Serialize(IXunitSerializationInfo info) => inner.Serialize(info);
}

internal sealed class ScopedTestCaseRunner(
    ScopedTestCase testCase,
    string displayName,
    string skipReason,
    object[] constructorArguments,
    object[] testMethodArguments,
    IMessageBus messageBus,
    ExceptionAggregator aggregator,
    CancellationTokenSource cancellationTokenSource)
    : XunitTestCaseRunner(testCase, displayName, skipReason, constructorArguments, testMethodArguments, messageBus, aggregator, cancellationTokenSource)
{
    protected override XunitTestRunner CreateTestRunner(
        ITest test,
        IMessageBus messageBus,
        Type testClass,
        object[] constructorArguments,
        MethodInfo testMethod,
        object[] testMethodArguments,
        string skipReason,
        IReadOnlyList<BeforeAfterTestAttribute> beforeAfterAttributes,
        ExceptionAggregator aggregator,
        CancellationTokenSource cancellationTokenSource) => new ScopedTestRunner(
            testCase.Run, test, messageBus, testClass, constructorArguments, testMethod, testMethodArguments, skipReason, beforeAfterAttributes, aggregator, cancellationTokenSource);
}

internal sealed class ScopedTheoryTestCaseRunner(
    ScopedTestCase testCase,
    string displayName,
    string skipReason,
    object[] constructorArguments,
    IMessageSink diagnosticMessageSink,
    IMessageBus messageBus,
    ExceptionAggregator aggregator,
    CancellationTokenSource cancellationTokenSource)
    : XunitTheoryTestCaseRunner(testCase, displayName, skipReason, constructorArguments, diagnosticMessageSink, messageBus, aggregator, cancellationTokenSource)
{
    protected override XunitTestRunner CreateTestRunner(
        ITest test,
        IMessageBus messageBus,
        Type testClass,
        object[] constructorArguments,
        MethodInfo testMethod,
        object[] testMethodArguments,
        string skipReason,
        IReadOnlyList<BeforeAfterTestAttribute> beforeAfterAttributes,
        ExceptionAggregator aggregator,
        CancellationTokenSource cancellationTokenSource) => new ScopedTestRunner(
            testCase.Run, test, messageBus, testClass, constructorArguments, testMethod, testMethodArguments, skipReason, beforeAfterAttributes, aggregator, cancellationTokenSource);
}

/// <summary>Runs a test in its scope, which begins before the test class is created and ends after it is disposed.</summary>
internal sealed class ScopedTestRunner(
    AssemblyRun run,
    ITest test,
    IMessageBus messageBus,
    Type testClass,
    object[] constructorArguments,
    MethodInfo testMethod,
    object[] testMethodArguments,
    string skipReason,
    IReadOnlyList<BeforeAfterTestAttribute> beforeAfterAttributes,
    ExceptionAggregator aggregator,
    CancellationTokenSource cancellationTokenSource)
    : XunitTestRunner(test, messageBus, testClass, constructorArguments, testMethod, testMethodArguments, skipReason, beforeAfterAttributes, aggregator, cancellationTokenSource)
{
    /// <summary>Set while the test has its topologies.</summary>
    private TestScope? _scope;

    protected override async Task<Tuple<decimal, string>> InvokeTestAsync(ExceptionAggregator aggregator)
    {
        var testRun = new XunitTestRun(Test, CancellationTokenSource.Token);
        TestScope scope;
        try
        {
            scope = await run.BeginAsync(testRun, TestClass, ConstructorArguments, TestMethod.GetCustomAttributes<RequirementAttribute>()).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            aggregator.Add(e);
            return Tuple.Create(0m, testRun.Output);
        }

        scope.Enter();
        var result = await aggregator.RunAsync(() => InvokeInScopeAsync(scope, aggregator)).ConfigureAwait(false);
        var failure = aggregator.ToException();
        var outcomeOfFailure = TestSkippedException.Skips(failure) ? TestOutcome.Skipped : TestOutcome.Failed;
        var outcome = failure is null ? TestOutcome.Passed : outcomeOfFailure;
        var problems = await scope.EndAsync(outcome, failure).ConfigureAwait(false);
        if (failure is not null && problems.Any(problem => problem is InstanceCrashedException && problem.InnerException == failure))
        {
            aggregator.Clear();
        }

        if (failure is not null && scope.ReasonToIgnoreFailures is { } reason)
        {
            aggregator.Clear();
            if (problems.Count == 0)
            {
                aggregator.Add(outcome == TestOutcome.Skipped ? failure : new TestSkippedException($"{reason} {failure.Message}"));
            }
        }

        foreach (var problem in problems)
        {
            aggregator.Add(problem);
        }

        return Tuple.Create(result?.Item1 ?? 0m, (result?.Item2 ?? "") + testRun.Output);
    }

    protected override Task<decimal> InvokeTestMethodAsync(ExceptionAggregator aggregator)
    {
        // Not earlier, because a service may write to the output of the test, which xUnit has just opened.
        aggregator.Run(() => ConstructorArguments = _scope!.CompleteArguments(ConstructorArguments)!);
        if (aggregator.HasExceptions)
        {
            return Task.FromResult(0m);
        }

        return new ScopedTestInvoker(
            _scope!, Test, MessageBus, TestClass, ConstructorArguments, TestMethod, TestMethodArguments, BeforeAfterAttributes, aggregator,
            CancellationTokenSource).RunAsync();
    }

    private Task<Tuple<decimal, string>> InvokeInScopeAsync(TestScope scope, ExceptionAggregator aggregator)
    {
        _scope = scope;

        // xUnit puts the output of this test into the array, which the other tests of the class use too.
        ConstructorArguments = [.. ConstructorArguments];
        return base.InvokeTestAsync(aggregator);
    }
}

/// <summary>Lets a crash end the body of a test, and remembers the body, which xUnit leaves running after a timeout.</summary>
internal sealed class ScopedTestInvoker(
    TestScope scope,
    ITest test,
    IMessageBus messageBus,
    Type testClass,
    object[] constructorArguments,
    MethodInfo testMethod,
    object[] testMethodArguments,
    IReadOnlyList<BeforeAfterTestAttribute> beforeAfterAttributes,
    ExceptionAggregator aggregator,
    CancellationTokenSource cancellationTokenSource)
    : XunitTestInvoker(test, messageBus, testClass, constructorArguments, testMethod, testMethodArguments, beforeAfterAttributes, aggregator, cancellationTokenSource)
{
    protected override object CallTestMethod(object testClassInstance)
    {
        scope.CheckSetUp();
        var result = base.CallTestMethod(testClassInstance);
        return result is Task body ? scope.WaitForBodyAsync(body, static () => { }) : result;
    }
}

/// <summary>xUnit's error about constructor parameters without a fixture. The scope supplies them.</summary>
internal static class MissingArgumentErrors
{
    private const string ErrorMessage = "The following constructor parameters did not have matching fixture data";

    /// <summary>Returns the same exceptions without that error.</summary>
    public static ExceptionAggregator Remove(ExceptionAggregator aggregator)
    {
        var remaining = new ExceptionAggregator();
        foreach (var exception in aggregator.ToException() is AggregateException aggregate ? aggregate.InnerExceptions : [.. new[] { aggregator.ToException() }.OfType<Exception>()])
        {
            if (exception is not TestClassException || !exception.Message.StartsWith(ErrorMessage, StringComparison.Ordinal))
            {
                remaining.Add(exception);
            }
        }

        return remaining;
    }
}

/// <summary>Reports a test as skipped when it failed with a <see cref="TestSkippedException"/>. xUnit v2 cannot skip a running test.</summary>
internal sealed class SkippingMessageBus(IMessageBus inner) : IMessageBus
{
    private int _skippedCount;

    public int SkippedCount => _skippedCount;

    public bool QueueMessage(IMessageSinkMessage message)
    {
        if (message is ITestFailed { Messages: [var reason, ..] } failed
            && TestSkippedException.Skips(failed.ExceptionTypes, failed.Messages))
        {
            Interlocked.Increment(ref _skippedCount);
            return inner.QueueMessage(new TestSkipped(failed.Test, reason));
        }

        return inner.QueueMessage(message);
    }

    // The message bus belongs to the framework.
    public void Dispose()
    {
    }
}
