using System.Reflection;
using Armadillo.Testing.Adapters;
using Armadillo.Testing.Kits;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Armadillo.Testing.Xunit.Framework;

/// <summary>Gives each test of another library's test case its own scope, when the test is announced on the message bus.</summary>
internal sealed class ScopingMessageBus(
    ScopedTestCase testCase, Type testClass, IMessageBus inner, object[] suppliedArguments, CancellationToken cancellationToken)
    : IMessageBus
{
    private readonly Lock _lock = new();
    private readonly AnnouncedRows _rows = new AnnouncedRows(testCase.DisplayName, testCase.Inner.GetType()).Enter();
    private (TestScope Scope, XunitTestRun Run, DeferringMessageBus Bus)? _current;

    /// <summary>The constructor arguments. The runners of all tests hold this array, so each scope writes its own into it.</summary>
    public object[] Arguments { get; private set; } = [.. suppliedArguments];

    /// <summary>Whether the first scope could not begin, so that all tests fail without running.</summary>
    public bool IsFailing { get; set; }

    /// <summary>Whether the runner was stopped with an exception, because the scope of a later test could not begin.</summary>
    public bool HasAborted { get; private set; }

    /// <summary>The tests and results that have been announced.</summary>
    public RunSummary Announced { get; } = new();

    /// <summary>What the ends of the scopes have changed about the runner's counts.</summary>
    public RunSummary Corrections { get; } = new();

    public async Task<TestScope> BeginAsync(ITest test)
    {
        var run = new XunitTestRun(test, cancellationToken);
        var requirements = testCase.TestMethod.Method.ToRuntimeMethod().GetCustomAttributes<RequirementAttribute>();
        var scope = await testCase.Run.BeginAsync(run, testClass, suppliedArguments, requirements).ConfigureAwait(false);
        _current = (scope, run, new DeferringMessageBus(inner) { Scope = scope });
        return scope;
    }

    public void CompleteArguments(TestScope scope) => Arguments = scope.CompleteArguments(suppliedArguments)!;

    public async Task EndAsync()
    {
        if (_current is not var (scope, run, bus))
        {
            return;
        }

        _current = null;
        var outcome = bus.Outcome;
        var problems = await _rows.EndScopeAsync(scope, outcome, bus.FirstFailure).ConfigureAwait(false);
        if (bus.Release(problems, run.Output))
        {
            Corrections.Failed++;
            Corrections.Skipped -= outcome == TestOutcome.Skipped ? 1 : 0;
        }
    }

    public bool QueueMessage(IMessageSinkMessage message)
    {
        lock (_lock)
        {
            switch (message)
            {
                case ITestStarting starting:
                    OnStarting(starting);
                    break;
                case ITestResultMessage result:
                    OnResult(result);
                    break;
                case ITestFinished:
                    _rows.OnFinished();
                    break;
            }

            return (_current?.Bus ?? inner).QueueMessage(message);
        }
    }

    // The message bus belongs to the framework.
    public void Dispose()
    {
    }

    private void OnStarting(ITestStarting starting)
    {
        Announced.Total++;
        if (_rows.Add() && !IsFailing && _current is var (previous, _, _))
        {
            try
            {
                Task.Run(() => ReplaceScopeAsync(previous, starting.Test)).GetAwaiter().GetResult();
            }
            catch (Exception e)
            {
                // Only an exception keeps the runner from running the test without a scope.
                var bus = _current?.Bus ?? inner;
                bus.QueueMessage(starting);
                bus.QueueMessage(new TestFailed(starting.Test, 0, "", e));
                bus.QueueMessage(new TestFinished(starting.Test, 0, ""));
                Announced.Failed++;
                HasAborted = true;
                throw;
            }
        }
    }

    private void OnResult(ITestResultMessage result)
    {
        Announced.Failed += result is ITestFailed ? 1 : 0;
        Announced.Skipped += result is ITestSkipped ? 1 : 0;
    }

    private async Task ReplaceScopeAsync(TestScope previous, ITest test)
    {
        await EndAsync().ConfigureAwait(false);
        var scope = await BeginAsync(test).ConfigureAwait(false);
        scope.Follow(previous);
        scope.CompleteArguments(suppliedArguments).CopyTo(Arguments, 0);
    }
}
